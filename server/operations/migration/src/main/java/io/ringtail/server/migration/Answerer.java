package io.ringtail.server.migration;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.command.migrate.Words;
import io.ringtail.server.remote.RemoteServer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/** A server as a migration sees it: another process, or the node that a follower has asked. Confined to one thread. */
public interface Answerer {

    /** One reply for each request, in their order. Errors are among them. */
    List<Reply> exchange(List<List<byte[]>> requests) throws IOException;

    /** For how long a request is repeated that meets a passing error. */
    int patienceMillis();

    /** What to throw for an error reply. */
    IOException refusal(String command, Reply.Failure failure);

    /** As {@link #askAll} for one request, but every error reply is thrown. */
    default Reply call(Object... words) throws IOException {
        Reply reply = ask(words);
        if (reply instanceof Reply.Failure failure) {
            throw refusal(words[0].toString(), failure);
        }
        return reply;
    }

    default Reply ask(Object... words) throws IOException {
        return askAll(List.of(RemoteServer.request(words))).getFirst();
    }

    /**
     * Runs requests that may run twice and in any order, such as reads, and repeats those that meet a passing error. An
     * error that does not pass in time is thrown. Lasting errors are among the replies.
     */
    default List<Reply> askAll(List<List<byte[]>> requests) throws IOException {
        List<Reply> replies = new ArrayList<>(Collections.nCopies(requests.size(), new Reply.Nil()));
        int[] open = IntStream.range(0, requests.size()).toArray();
        Backoff backoff = new Backoff(patienceMillis());
        while (true) {
            List<Reply> answered =
                    exchange(IntStream.of(open).mapToObj(requests::get).toList());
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
                throw refusal(Words.upperCase(requests.get(open[0]), 0), (Reply.Failure) replies.get(open[0]));
            }
        }
    }

    static Answerer of(RemoteServer server) {
        return new Answerer() {
            @Override
            public List<Reply> exchange(List<List<byte[]>> requests) throws IOException {
                for (List<byte[]> request : requests) {
                    server.send(request);
                }
                List<Reply> replies = new ArrayList<>();
                while (replies.size() < requests.size()) {
                    replies.add(server.receive());
                }
                return replies;
            }

            @Override
            public int patienceMillis() {
                return server.endpoint().timeoutMillis();
            }

            @Override
            public IOException refusal(String command, Reply.Failure failure) {
                return server.refusal(command, failure);
            }
        };
    }
}
