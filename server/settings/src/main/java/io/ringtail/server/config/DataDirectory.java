package io.ringtail.server.config;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * What can be said of {@code data-dir} before a store is opened in it, in the operator's words. Changes nothing there.
 */
public final class DataDirectory {
    private DataDirectory() {}

    /**
     * Looks whether it can be written to, or made.
     *
     * @throws ConfigurationException naming the directory as it was given
     */
    public static void check(String given) {
        Path existing = Path.of(given).toAbsolutePath();
        try {
            // A node that has data starts, whatever its directory is called.
            if (!Files.isDirectory(existing)) {
                Path ignored = LocalPaths.parse(given);
            }
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException("data-dir cannot be used: " + e.getMessage());
        }
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        if (!Files.isDirectory(existing)) {
            throw new ConfigurationException("data-dir " + given + " cannot be used: " + existing + " is no directory");
        }
        if (!Files.isWritable(existing) || !Files.isExecutable(existing)) {
            throw new ConfigurationException("data-dir " + given + " cannot be used: permission denied: user "
                    + System.getProperty("user.name") + " may not write to " + existing);
        }
    }
}
