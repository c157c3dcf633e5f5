package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.process.Patience;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The connections of one test, which end with it. Confined to its thread. */
final class Clients implements AutoCloseable {
    private final List<RespSocket> sockets = new ArrayList<>();

    /** A connection that has sent some commands, each with one reply that is no error. */
    RespSocket open(int port, String... commands) throws IOException {
        RespSocket socket = new RespSocket(port);
        sockets.add(socket);
        for (String command : commands) {
            assertThat(socket.ask(command)).as(command).doesNotStartWith("-");
        }
        return socket;
    }

    /** Repeats a command until its reply contains a text. */
    static void await(RespSocket client, String command, String wanted) throws IOException {
        long endNanos = System.nanoTime() + Patience.LIMIT.toNanos();
        String reply;
        while (!(reply = client.ask(command)).contains(wanted)) {
            assertThat(System.nanoTime() - endNanos).as("%s answers %s", command, reply).isNegative();
        }
    }

    static long statistic(RespSocket client, String name) throws IOException {
        Matcher found = Pattern.compile(name + ":(\\d+)").matcher(client.ask("INFO stats"));
        assertThat(found.find()).as(name).isTrue();
        return Long.parseLong(found.group(1));
    }

    @Override
    public void close() throws IOException {
        for (RespSocket socket : sockets) {
            socket.close();
        }
    }
}
