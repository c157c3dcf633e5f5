package io.ringtail.server.data;

import io.ringtail.cluster.hint.HintStore;
import io.ringtail.cluster.register.TopologyFile;
import io.ringtail.engine.DataGuard;
import io.ringtail.engine.io.FileHeader;
import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.io.LocalFileSystem;
import io.ringtail.engine.io.ReadableFile;
import io.ringtail.engine.tool.CheckReport;
import io.ringtail.engine.tool.StoreCheck;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * {@code ringtail check}: reads all files of a stopped node with the code that a start reads them with. It names the
 * files that it does not know. Confined to one thread.
 */
public final class NodeCheck {
    /** What the store's check reads, and what holds no data. */
    private static final Pattern OF_THE_STORE =
            Pattern.compile("manifest-[0-9]+|tables|log|archive|spill|hints|reserve|native|LOCK");

    /** The search indexes, and what they follow. A node notices their damage, and builds them again. */
    private static final Pattern DERIVED = Pattern.compile("changes|search|search-indexed|search-followed");

    private final FileSystem files = new LocalFileSystem();
    private final Path directory;
    private final CheckReport report;
    private final List<String> readNames = new ArrayList<>();
    private OptionalLong nodeId = OptionalLong.empty();

    private interface NodeReading {
        void run(long nodeId) throws IOException;
    }

    private NodeCheck(Path directory, Appendable out) {
        this.directory = directory;
        this.report = new CheckReport(out);
    }

    /**
     * @param out is told what was read
     * @return what is damaged, a line each; empty when all is well
     * @throws IOException if this is no data directory, or a server uses it
     */
    public static List<String> run(Path directory, Appendable out) throws IOException {
        return new NodeCheck(directory, out).run();
    }

    private List<String> run() throws IOException {
        if (!StoreCheck.hasStore(files, directory)) {
            throw new IOException(directory + " is no data directory: it has no manifest");
        }
        DataGuard.refuseNewer(files, directory);
        try (Closeable _ = files.lock(directory)) {
            nodeId = StoreCheck.run(files, directory, report);
            report.read(this::readHints);
            read(TopologyFile.NAME, id -> new TopologyFile(files, directory, id).load());
            read("bootstrap", id -> new TopologyFile(files, directory, id).bootstrapAcceptor());
            read(
                    "cluster-version",
                    id -> new VersionFile(NodeFile.clusterVersion(files, directory, id), List.of()).load());
            read("users", id -> NodeFile.users(files, directory, id).read());
            read("peers", id -> NodeFile.peers(files, directory, id).read());
            read("functions", id -> NodeFile.functions(files, directory, id).read());
            read(
                    "psync-settings",
                    id -> NodeFile.followerSettings(directory, id).read());
            read("last-backup", id -> NodeFile.lastBackup(files, directory, id).read());
            if (!readNames.isEmpty()) {
                report.say(directory + ": " + String.join(", ", readNames));
            }
            nameOthers();
        }
        return report.damages();
    }

    private void readHints() throws IOException {
        Path hints = directory.resolve(HintStore.DIRECTORY);
        if (StoreCheck.hasStore(files, hints)) {
            OptionalLong ignored = StoreCheck.run(files, hints, report);
        }
    }

    private void read(String name, NodeReading reading) throws IOException {
        Path file = directory.resolve(name);
        if (files.exists(file)) {
            readNames.add(name);
            report.read(() -> reading.run(nodeId.isPresent() ? nodeId.getAsLong() : ownerOf(file)));
        }
    }

    /** Without a manifest, only the file itself tells whose it is. */
    private long ownerOf(Path path) throws IOException {
        try (ReadableFile file = files.open(path)) {
            ByteBuffer header = ByteBuffer.allocate(FileHeader.SIZE);
            var _ = file.read(header, 0);
            return FileHeader.parse(Arrays.copyOf(header.array(), header.position()), path)
                    .storeId();
        }
    }

    private void nameOthers() throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            Map<Boolean, List<String>> byIsDerived = all.map(
                            path -> path.getFileName().toString())
                    .filter(name -> !readNames.contains(name)
                            && !OF_THE_STORE.matcher(name).matches())
                    .sorted()
                    .collect(Collectors.partitioningBy(DERIVED.asMatchPredicate()));
            nameUnread(byIsDerived.getOrDefault(true, List.of()), "the node can build them again");
            nameUnread(byIsDerived.getOrDefault(false, List.of()), "they hold no data of the node");
        }
    }

    private void nameUnread(List<String> names, String reason) throws IOException {
        if (!names.isEmpty()) {
            report.say("not read, because " + reason + ": " + String.join(", ", names));
        }
    }
}
