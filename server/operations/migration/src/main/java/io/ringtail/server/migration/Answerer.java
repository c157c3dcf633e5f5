package io.ringtail.server.migration;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.remote.RemoteServer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A server as an export sees it: another process, or the node that a follower has asked. Confined to one thread. */
public interface Answerer {

    /** One reply for each request, in their order. Errors are among them. */
    List<Reply> exchange(List<List<byte[]>> requests) throws IOException;

    /** For how long a request is repeated that meets a passing error. */
    int patienceMillis();

    /** What to throw for an error reply. */
    IOException refusal(String command, Reply.Failure failure);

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
