package io.ringtail.server.clients;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * An inline request for each command and subcommand but {@code HELP}. Later requests use the keys of earlier ones.
 * {@code {port}} and {@code {id}} stand for those of the node that is asked.
 */
public final class SampleRequests {
    private SampleRequests() {}

    public static List<String> lines() {
        try (InputStream in = SampleRequests.class.getResourceAsStream("sample-requests.txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
