package io.ringtail.server.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.WRITE;

import io.ringtail.cluster.topology.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The shell commands that start restored nodes. A backup does not have the cluster secret, so a cluster that had one
 * gets a new one. The commands name a file with the secret, because logs and lists of processes show them. Immutable.
 */
final class StartCommands {
    private static final String SECRET_FILE = "secret.conf";
    private static final int SECRET_BYTES = 32;

    private final String clusterName;
    private final @Nullable String secret;

    StartCommands(String clusterName, boolean needsSecret) {
        this.clusterName = clusterName;
        byte[] random = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(random);
        secret = needsSecret ? HexFormat.of().formatHex(random) : null;
    }

    /** Writes what the command of a node refers to. */
    void prepare(Path dataDirectory) throws IOException {
        if (secret != null) {
            Path file = Files.createFile(
                    dataDirectory.resolve(SECRET_FILE),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            Files.writeString(file, "cluster-secret " + secret + "\n", US_ASCII, WRITE, SYNC);
            BackupDirectory.FILES.syncDirectory(dataDirectory);
        }
    }

    /** @param member null for a single node, which may start at any address */
    String of(Path dataDirectory, @Nullable Member member) {
        List<Object> words = new ArrayList<>(List.of("--data-dir", dataDirectory, "--cluster-name", clusterName));
        if (member != null) {
            words.addAll(List.of("--bind", member.host(), "--port", member.clientPort()));
            words.addAll(List.of("--node-port", member.nodePort()));
            words.addAll(member.datacenter().isEmpty() ? List.of() : List.of("--datacenter", member.datacenter()));
            words.addAll(member.rack().isEmpty() ? List.of() : List.of("--rack", member.rack()));
        }
        if (secret != null) {
            words.addAll(List.of("--include", dataDirectory.resolve(SECRET_FILE)));
        }
        return "ringtail server "
                + words.stream().map(word -> quoted(word.toString())).collect(Collectors.joining(" "));
    }

    /** What the operator has to know besides the commands. */
    List<String> advice() {
        return List.of(
                secret == null
                        ? "The backup tells of no cluster-secret. If the cluster had one, give it to all nodes."
                        : SECRET_FILE + " has a new cluster-secret. Nodes that join later need it too.",
                "Add the requirepass, users and TLS that the old nodes had in their settings.");
    }

    static String adviceOnOwner(Path target) {
        return "The files belong to root. If the server runs as another user, as that of the package does:"
                + " chown -R ringtail: " + quoted(target.toString());
    }

    private static String quoted(String word) {
        return word.matches("[\\w./:@%+,=-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
