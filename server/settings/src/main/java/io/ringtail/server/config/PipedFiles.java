package io.ringtail.server.config;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Reads the files of a configuration, and keeps the content of those that can be read only once: standard input, named
 * pipes, {@code /dev/fd/63}. A second reader of such a file would find it empty, and serve without the password in it.
 *
 * <p>Up to three processes read one configuration: the launcher's, which sizes the heap, the server's, and with
 * {@code daemonize} one in the background. Each gives its {@link #handover} to the next on standard input, so a
 * password appears neither in a command line nor in the environment. Safe for concurrent use.
 */
public final class PipedFiles {
    /** Of all pipes together. The largest {@code aclfile} fits. */
    private static final int BYTES_MAX = 20 << 20;

    private static final int LINKS_MAX = 40;
    private static final String STANDARD_INPUT = "standard input";

    /** By absolute path. */
    private final Map<String, byte[]> contents = new LinkedHashMap<>();

    /** The names that were handed over and not asked for yet. */
    private final Set<String> unread = new HashSet<>();

    /** Whether a second reader, or another process, could find something else under this name. */
    public static boolean isPipe(Path path) {
        try {
            Path step = path.toAbsolutePath();
            for (int links = 0; links < LINKS_MAX && step.getParent() instanceof Path parent; links++) {
                Path directory = parent.toRealPath();
                if (directory.toString().matches("/dev/fd|/proc/.*/fd")) {
                    return true;
                }
                if (!Files.isSymbolicLink(step)) {
                    break;
                }
                step = directory.resolve(Files.readSymbolicLink(step));
            }
        } catch (IOException e) {
            // The path leads nowhere, and reading it will say why.
            return false;
        }
        return Files.exists(path) && !Files.isRegularFile(path) && !Files.isDirectory(path);
    }

    /** The content of any file, cut off after {@code sizeMax + 1} bytes. */
    public byte[] read(Path path, int sizeMax) throws IOException {
        String name = path.toAbsolutePath().toString();
        byte[] known = known(name);
        if (known != null) {
            return known;
        }
        boolean isPipe = isPipe(path);
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(sizeMax + 1);
            return isPipe ? keep(name, bytes) : bytes;
        }
    }

    /** Reads a pipe now that is needed later, perhaps by another process. Leaves other files alone. */
    public void readAhead(Path path) throws IOException {
        if (known(path.toAbsolutePath().toString()) == null && isPipe(path)) {
            read(path, BYTES_MAX);
        }
    }

    byte[] standardInput() throws IOException {
        byte[] known = known(STANDARD_INPUT);
        return known != null ? known : keep(STANDARD_INPUT, System.in.readNBytes(ConfigurationText.SIZE_MAX + 1));
    }

    private synchronized byte @Nullable [] known(String name) {
        unread.remove(name);
        return contents.get(name);
    }

    private synchronized byte[] keep(String name, byte[] bytes) throws IOException {
        if (contents.values().stream().mapToLong(kept -> kept.length).sum() + bytes.length > BYTES_MAX) {
            throw new IOException("pipes have given more than " + BYTES_MAX + " bytes");
        }
        contents.put(name, bytes);
        return bytes;
    }

    /** All that was kept, as one word for {@link #takeOver}. It is empty if no pipe was read. */
    public synchronized String handover() {
        Base64.Encoder base64 = Base64.getEncoder();
        StringJoiner word = new StringJoiner(",");
        contents.forEach((name, bytes) -> word.add(
                base64.encodeToString(name.getBytes(StandardCharsets.UTF_8)) + ":" + base64.encodeToString(bytes)));
        return word.toString();
    }

    /** Takes the {@link #handover} of the process before this one, which is not empty. */
    public synchronized void takeOver(InputStream in) throws IOException {
        Base64.Decoder base64 = Base64.getDecoder();
        String word = new String(in.readNBytes(2 * BYTES_MAX), StandardCharsets.US_ASCII).strip();
        for (String entry : word.split(",", -1)) {
            if (!entry.matches("[A-Za-z0-9+/=]+:[A-Za-z0-9+/=]*")) {
                throw new IOException("the settings that the launcher has read from a pipe have not arrived");
            }
            int colon = entry.indexOf(':');
            String name = new String(base64.decode(entry.substring(0, colon)), StandardCharsets.UTF_8);
            keep(name, base64.decode(entry.substring(colon + 1)));
            unread.add(name);
        }
    }

    /** Fails if this process has not asked for a pipe that the process before it has emptied. */
    public synchronized void checkAllRead() throws IOException {
        if (!unread.isEmpty()) {
            throw new IOException("the settings in " + String.join(", ", unread) + " would be lost; give the pipe by"
                    + " its own name, without a pattern");
        }
    }
}
