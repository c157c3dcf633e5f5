package io.ringtail.server.command;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.cli.Main;
import io.ringtail.server.data.ClusterDataSource;
import io.ringtail.server.process.Patience;
import io.ringtail.server.remote.Endpoint;
import io.ringtail.server.remote.RemoteServer;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Runs the command line in this process, and compares what servers hold. */
final class Tools {
    private Tools() {}

    /** Returns the exit code. */
    static int ringtail(Object... words) {
        Locale before = Locale.getDefault();
        try {
            String[] arguments = Stream.of(words).map(Object::toString).toArray(String[]::new);
            return Main.run(ClusterDataSource::open, Map.of(), arguments);
        } finally {
            Locale.setDefault(before);
        }
    }

    /** The digest and the end of each key of databases 0 and 1. */
    static Map<String, String> content(int port) throws IOException {
        Map<String, String> all = new TreeMap<>();
        try (RemoteServer server = RemoteServer.connect(endpoint(port))) {
            for (int database = 0; database < 2; database++) {
                server.call("SELECT", database);
                for (Reply name : Replies.list(server.call("KEYS", "*"))) {
                    String key = Replies.text(name);
                    Reply digest = server.call("DEBUG", "DIGEST-VALUE", key);
                    all.put(database + " " + key, digest + " " + server.call("PEXPIRETIME", key));
                }
            }
        }
        return all;
    }

    static Endpoint endpoint(int port) {
        return new Endpoint("127.0.0.1", port, null, null, null, Patience.MILLIS);
    }

    /** Without commands after which two servers may hold the same in other bytes. */
    static void writeAtRandom(RespSocket client, long seed, int count) throws IOException {
        System.out.println("seed " + seed);
        RandomCommands commands = new RandomCommands(new Random(seed), true);
        client.askAll(Stream.generate(commands::next)
                .filter(words -> !words.getFirst().matches("PF.*|GEO(RADIUS|SEARCH).*"))
                .limit(count)
                .toList());
    }
}
