package io.ringtail.server.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringtail.server.command.dump.RdbFile;
import io.ringtail.server.command.dump.RdbInput;
import io.ringtail.server.command.migrate.Words;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Imports an RDB file, an append-only file, or the files that the manifest of Redis 7 lists. All files are read twice,
 * so that a damaged one is found before anything is written. Stateless.
 */
public final class FileImport {
    private static final int MANIFEST_BYTES_MAX = 1 << 20;
    private static final Pattern LISTED = Pattern.compile("file \"?([^/\\\\\"\\x00]+)\"? seq \\d+ type ([bih])( .*)?");

    /** {@code redis-cli --rdb -} cannot cut off the mark with which Redis ends a snapshot that it streams. */
    private static final int END_MARK_SIZE = 40;

    private FileImport() {}

    public static void run(Path source, Importer importer, BooleanSupplier isStopped) throws IOException {
        List<Path> files = filesOf(source);
        List<Extent> extents = new ArrayList<>();
        for (Path file : files) {
            extents.add(check(file, extents.size() == files.size() - 1, importer.progress));
        }
        boolean hasCommands = extents.stream().anyMatch(Extent::hasCommands);
        for (Extent extent : extents) {
            try (InputStream stream = Files.newInputStream(extent.file)) {
                RdbInput in = new RdbInput(stream, extent.file.toString());
                Importer.Watcher watcher = () -> {
                    if (isStopped.getAsBoolean()) {
                        throw new IOException("stopped before the end of " + extent.file);
                    }
                    importer.progress.maybeTell(() -> Progress.percent(in.offset(), extent.end) + " of " + extent.file);
                };
                if (RdbFile.isNext(in)) {
                    importer.readSnapshot(in, hasCommands, watcher);
                }
                while (extent.hasCommands && in.offset() < extent.end) {
                    importer.command(Words.read(in));
                    watcher.look();
                }
            }
        }
        importer.progress.leaveOutUsers("users and passwords, which no data file holds. Import from the running"
                + " server, or give its aclfile or its lines 'user' and 'requirepass' to the nodes");
        if (importer.hasMetIndexes) {
            importer.progress.leaveOutAnyIndexes("their definitions cannot be read from a snapshot. Run FT.CREATE, or"
                    + " import from the running server with --only-indexes");
        }
        if (importer.isInTransaction()) {
            importer.progress.say("the last transaction has no end, and is dropped as Redis drops it");
        }
    }

    /** @param end of the last whole command, or of the snapshot */
    private record Extent(Path file, long end, boolean hasCommands) {}

    private static Extent check(Path file, boolean mayBeCut, Progress progress) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new IOException(file + (Files.exists(file) ? " is not a regular file" : " does not exist"));
        }
        try (InputStream stream = Files.newInputStream(file)) {
            RdbInput in = new RdbInput(stream, file.toString());
            if (RdbFile.isNext(in)) {
                RdbFile.read(in, new RdbFile.Visitor() {});
                long snapshotEnd = in.offset();
                if (Files.size(file) == snapshotEnd + END_MARK_SIZE && HexFormat.isHexDigit(in.peek())) {
                    if (!Words.text(in.bytes(END_MARK_SIZE)).chars().allMatch(HexFormat::isHexDigit)) {
                        throw in.damage("neither an end mark nor a command behind the snapshot");
                    }
                    return new Extent(file, snapshotEnd, false);
                }
            }
            long start = in.offset();
            long end = start;
            try {
                for (; in.peek() >= 0; end = in.offset()) {
                    List<byte[]> ignored = Words.read(in);
                }
            } catch (EOFException e) {
                if (!mayBeCut) {
                    throw e;
                }
                progress.say(e.getMessage() + ": its last command is dropped as Redis drops it");
            }
            return new Extent(file, end, end > start);
        }
    }

    private static List<Path> filesOf(Path source) throws IOException {
        if (!Files.isDirectory(source)) {
            return isManifest(source) ? listedIn(source) : List.of(source);
        }
        try (Stream<Path> all = Files.list(source)) {
            List<Path> manifests = all.filter(FileImport::isManifest).toList();
            if (manifests.size() != 1) {
                throw new IOException(source + " has " + manifests.size() + " files *.manifest: name a file in it");
            }
            return listedIn(manifests.getFirst());
        }
    }

    private static boolean isManifest(Path file) {
        return file.toString().endsWith(".manifest");
    }

    /** The base, then the increments. History is part of the base already. */
    private static List<Path> listedIn(Path manifest) throws IOException {
        if (Files.size(manifest) > MANIFEST_BYTES_MAX) {
            throw new IOException(manifest + " is too large for a manifest");
        }
        List<Path> files = new ArrayList<>();
        for (String line : new String(Files.readAllBytes(manifest), UTF_8).lines().toList()) {
            Matcher listed = LISTED.matcher(line);
            if (listed.matches() && !listed.group(2).equals("h")) {
                files.add(listed.group(2).equals("b") ? 0 : files.size(), manifest.resolveSibling(listed.group(1)));
            } else if (!listed.matches() && !line.isBlank() && !line.startsWith("#")) {
                throw new IOException(manifest + " has a line that names no file beside it: "
                        + RdbFile.printable(line.getBytes(UTF_8)));
            }
        }
        return files;
    }
}
