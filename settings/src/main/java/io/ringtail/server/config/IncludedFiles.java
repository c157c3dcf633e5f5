package io.ringtail.server.config;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The files that an {@code include} means: one, or all that fit a pattern, which may be none. Only reads directories.
 */
final class IncludedFiles {
    private static final int COUNT_MAX = 1000;

    private IncludedFiles() {}

    /**
     * The files that exist, in the order of their names. A link that leads nowhere counts, and so does a file that
     * cannot be looked at: reading them says what is wrong.
     *
     * @param base where a relative pattern begins
     */
    static List<Path> of(Path base, String pattern) {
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
        return found.stream().filter(file -> !Files.notExists(file, LinkOption.NOFOLLOW_LINKS)).toList();
    }

    static boolean hasWildcard(String text) {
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
            throw new ConfigurationException("cannot look for " + pattern + " in " + directory + ": " + FileFailure.reason(e));
        }
        matches.sort(null);
        return matches;
    }
}
