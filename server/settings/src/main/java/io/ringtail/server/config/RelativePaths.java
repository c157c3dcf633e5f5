package io.ringtail.server.config;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Where a relative name in the settings begins. Redis makes {@code dir} its working directory, which a JVM cannot do.
 * Files that were written for Ringtail may mean the real working directory, so that one counts too. Immutable.
 *
 * @param data the data directory
 * @param isDir whether the data directory was given as Redis' {@code dir}
 */
record RelativePaths(Path data, boolean isDir) {
    private static final Path WORKING = Path.of("");
    private static final int COUNT_MAX = 1000;

    /** What a node keeps in its data directory. A log must not be written into any of it. */
    private static final Pattern OF_THE_STORE =
            Pattern.compile("LOCK|archive|bootstrap|cluster-version|functions|hints|log|manifest-.*|peers|reserve"
                    + "|spill|tables|topology|users");

    /** The files of an {@code include}, from the first of the two directories that has any. */
    List<Path> included(String pattern, Consumer<String> remarks) {
        boolean isAbsolute = Path.of(pattern).isAbsolute();
        Path first = isDir ? data : WORKING;
        Path second = isDir ? WORKING : data;
        List<Path> found = existing(first, pattern);
        if (!isAbsolute && !absolute(data).equals(absolute(WORKING)) && Files.isReadable(second)) {
            if (found.isEmpty()) {
                found = existing(second, pattern);
            } else if (existing(second, pattern).stream().anyMatch(Files::exists)) {
                remarks.accept("include " + pattern + " is read from " + absolute(first) + ", and not from "
                        + absolute(second));
            }
        }
        if (found.isEmpty() && !hasWildcard(pattern)) {
            return List.of(first.resolve(pattern));
        }
        if (found.isEmpty()) {
            String places = isAbsolute ? "" : " in " + absolute(first) + " or " + absolute(second);
            remarks.accept("include " + pattern + " matches no file" + places);
        }
        return found;
    }

    private static Path absolute(Path directory) {
        return directory.toAbsolutePath().normalize();
    }

    /**
     * Where a log, a pid file or a socket is made. The name begins in {@code dir}, unless it leads through a directory that
     * {@code dir} lacks: Redis would not start with such a name.
     */
    String output(String name) {
        Path path = Path.of(name).normalize();
        if (!isDir
                || name.isEmpty()
                || path.isAbsolute()
                || OF_THE_STORE.matcher(path.getName(0).toString()).matches()) {
            return name;
        }
        Path parent = path.getParent();
        return parent == null || Files.isDirectory(data.resolve(parent))
                ? data.resolve(name).toString()
                : name;
    }

    /**
     * The files that a name or a pattern means, in the order of their names. A link that leads nowhere counts, and so
     * does a file that cannot be looked at: reading them says what is wrong.
     *
     * @param base where a relative pattern begins
     */
    private static List<Path> existing(Path base, String pattern) {
        Path path = Path.of(pattern);
        if (Files.isRegularFile(base.resolve(path))) {
            // The name of a file is no pattern, whatever characters it has.
            return List.of(base.resolve(path));
        }
        Path root = path.getRoot();
        List<Path> found = List.of(root == null ? base : root);
        for (Path part : path) {
            List<Path> next = new ArrayList<>();
            for (Path directory : found) {
                if (Files.notExists(directory) || Files.isRegularFile(directory)) {
                    continue;
                }
                if (hasWildcard(part.toString())) {
                    next.addAll(matches(directory, part.toString()));
                } else {
                    next.add(directory.resolve(part));
                }
            }
            found = next;
        }
        return found.stream()
                .filter(file -> !Files.notExists(file, LinkOption.NOFOLLOW_LINKS))
                .toList();
    }

    private static boolean hasWildcard(String text) {
        return text.indexOf('*') >= 0 || text.indexOf('?') >= 0 || text.indexOf('[') >= 0;
    }

    private static List<Path> matches(Path directory, String pattern) {
        List<Path> matches = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, pattern)) {
            for (Path entry : entries) {
                boolean hidden = entry.getFileName().toString().startsWith(".") && !pattern.startsWith(".");
                if (!hidden) {
                    matches.add(entry);
                }
                if (matches.size() > COUNT_MAX) {
                    throw new ConfigurationException("more than " + COUNT_MAX + " files fit " + pattern);
                }
            }
        } catch (IOException e) {
            throw new ConfigurationException(
                    "cannot look for " + pattern + " in " + directory + ": " + FileFailure.reason(e));
        }
        matches.sort(null);
        return matches;
    }
}
