package io.ringtail.server.migration;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.command.migrate.Words;
import io.ringtail.server.remote.RemoteServer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Runs requests that may run twice and in any order, such as reads, and repeats those that meet a passing error. An
 * error that does not pass in time is thrown. Stateless.
 */
final class Retries {
    private Retries() {}

    /** Every error reply is thrown. */
    static Reply call(RemoteServer server, Object... words) throws IOException {
        return call(Answerer.of(server), words);
    }

    static Reply call(Answerer server, Object... words) throws IOException {
        List<byte[]> request = RemoteServer.request(words);
        Reply reply = askAll(server, List.of(request)).getFirst();
        if (reply instanceof Reply.Failure failure) {
            throw server.refusal(Words.upperCase(request, 0), failure);
        }
        return reply;
    }

    /** A lasting error reply is returned. */
    static Reply ask(RemoteServer server, List<byte[]> request) throws IOException {
        return askAll(server, List.of(request)).getFirst();
    }

    /** The replies, in the order of the requests. Lasting error replies are among them. */
    static List<Reply> askAll(RemoteServer server, List<List<byte[]>> requests) throws IOException {
        return askAll(Answerer.of(server), requests);
    }

    static List<Reply> askAll(Answerer server, List<List<byte[]>> requests) throws IOException {
        List<Reply> replies = new ArrayList<>(Collections.nCopies(requests.size(), new Reply.Nil()));
        int[] open = IntStream.range(0, requests.size()).toArray();
        Backoff backoff = new Backoff(server.patienceMillis());
        while (true) {
            List<Reply> answered =
                    server.exchange(IntStream.of(open).mapToObj(requests::get).toList());
            for (int i = 0; i < open.length; i++) {
                replies.set(open[i], answered.get(i));
            }
            open = IntStream.of(open)
                    .filter(index -> ReplyVerdict.of(replies.get(index)).mayPass())
                    .toArray();
            if (open.length == 0) {
                return replies;
            }
            if (!backoff.pause()) {
                throw server.refusal(Words.upperCase(requests.get(open[0]), 0), (Reply.Failure) replies.get(open[0]));
            }
        }
    }
}
