package io.ringtail.server.config;

import java.nio.file.Files;
import java.nio.file.Path;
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

    /** What a node keeps in its data directory. A log must not be written into any of it. */
    private static final Pattern OF_THE_STORE =
            Pattern.compile("LOCK|archive|bootstrap|cluster-version|functions|hints|log|manifest-.*|peers|reserve"
                    + "|spill|tables|topology|users");

    /** The files of an {@code include}, from the first of the two directories that has any. */
    List<Path> included(String pattern, Consumer<String> remarks) {
        boolean isAbsolute = Path.of(pattern).isAbsolute();
        Path first = isDir ? data : WORKING;
        Path second = isDir ? WORKING : data;
        List<Path> found = IncludedFiles.of(first, pattern);
        if (!isAbsolute && !absolute(data).equals(absolute(WORKING)) && Files.isReadable(second)) {
            if (found.isEmpty()) {
                found = IncludedFiles.of(second, pattern);
            } else if (IncludedFiles.of(second, pattern).stream().anyMatch(Files::exists)) {
                remarks.accept("include " + pattern + " is read from " + absolute(first) + ", and not from "
                        + absolute(second));
            }
        }
        if (found.isEmpty() && !IncludedFiles.hasWildcard(pattern)) {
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
}
