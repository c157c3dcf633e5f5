package io.ringtail.server.tls;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** The files that OpenSSL has made by {@code make.sh}, copied into a directory when they are asked for. */
public record Fixtures(Path directory) {
    static final String PASSWORD = "sesame";

    public Path file(String name) throws IOException {
        return copy(name, directory.resolve(name));
    }

    static Path copy(String name, Path to) throws IOException {
        try (InputStream in = Objects.requireNonNull(Fixtures.class.getResourceAsStream(name), name)) {
            return Files.write(to, in.readAllBytes());
        }
    }
}
