package io.ringtail.bench.hashes;

import io.ringtail.bench.TimedClient;
import io.ringtail.bench.load.ServerUnderTest;
import io.ringtail.protocol.client.Reply;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The hashes of one server. Fields are {@code f0} and on, and values are ten random letters. The same calls send the
 * same commands to every server. Closing closes the connection only. Confined to one thread.
 */
final class ServerHashes implements Closeable {
    /** Commands that are sent at once. */
    static final int PIPELINE = 200;

    private static final int FIELDS_PER_COMMAND = 100;
    private static final int VALUE_BYTES = 10;

    private final ServerUnderTest server;
    private final TimedClient client;
    private final SplittableRandom random = new SplittableRandom(1);

    /** So many hashes of so many fields each. */
    record Group(String prefix, int hashes, int fields) {}

    ServerHashes(ServerUnderTest server) throws IOException {
        this.server = server;
        this.client = new TimedClient(server.port());
    }

    void fill(Group group) throws IOException {
        int commands = 0;
        for (int hash = 0; hash < group.hashes; hash++) {
            for (int first = 0; first < group.fields; first += FIELDS_PER_COMMAND) {
                List<String> words = new ArrayList<>(List.of("HSET", group.prefix + hash));
                for (int field = first; field < Math.min(group.fields, first + FIELDS_PER_COMMAND); field++) {
                    words.add("f" + field);
                    words.add(value());
                }
                client.add(words.toArray(String[]::new));
                if (++commands % PIPELINE == 0) {
                    client.send();
                }
            }
        }
        client.send();
        Reply length = server.request("HLEN", group.prefix + 0);
        if (!length.equals(new Reply.Int(group.fields))) {
            throw new IOException(server.name() + " counts " + length + " of " + group.fields + " fields");
        }
    }

    /** Sends one pipeline of a command, on random hashes and fields; returns the microseconds for each command. */
    double micros(String command, Group group) throws IOException {
        for (int i = 0; i < PIPELINE; i++) {
            String key = group.prefix + random.nextInt(group.hashes);
            String field = "f" + random.nextInt(group.fields);
            switch (command) {
                case "HSET" -> client.add(command, key, field, value());
                case "HGET" -> client.add(command, key, field);
                default -> client.add(command, key);
            }
        }
        return client.send() / 1e3 / PIPELINE;
    }

    private String value() {
        char[] letters = new char[VALUE_BYTES];
        for (int i = 0; i < letters.length; i++) {
            letters[i] = (char) random.nextInt('a', 'z' + 1);
        }
        return new String(letters);
    }

    void save() throws IOException {
        client.run("SAVE");
    }

    /** Megabytes of Redis' RDB file; of Ringtail, those that a field of {@code INFO} tells. */
    double megabytes(String infoField) throws IOException {
        Path dump = server.directory().resolve("dump.rdb");
        if (Files.exists(dump)) {
            return Files.size(dump) / 1e6;
        }
        for (String line : ((Reply.Bulk) server.request("INFO", "everything")).text().lines().toList()) {
            if (line.startsWith(infoField + ":")) {
                return Long.parseLong(line.substring(infoField.length() + 1)) / 1e6;
            }
        }
        throw new IOException(server.name() + " does not tell " + infoField);
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
