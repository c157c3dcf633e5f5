package io.ringtail.server.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ringtail.server.command.dump.RdbInput;
import io.ringtail.server.command.migrate.Words;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Plays a Redis with modules for an import: a snapshot, logged commands and fixed replies. A thread serves each link.
 */
final class ScriptedMaster implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final Map<String, String> answers = new HashMap<>();

    /**
     * @param replies by the words of their requests. A text that begins with a plus, minus or colon is a line of RESP
     */
    ScriptedMaster(byte[] snapshot, List<String> logged, Map<String, Object> replies) throws IOException {
        String stream = logged.stream().map(line -> resp(words(line))).collect(Collectors.joining());
        replies.forEach((request, reply) -> answers.put(request, resp(reply)));
        answers.put("INFO server", resp("redis_version:8.0.0"));
        answers.put("INFO replication", resp("master_repl_offset:" + stream.length()));
        answers.put("PSYNC ? -1", "+FULLRESYNC id 0\r\n$" + snapshot.length + "\r\n" + Words.text(snapshot) + stream);
        Thread.ofPlatform().daemon().start(this::accept);
    }

    /** Words have one space between them, so two spaces enclose an empty word. */
    static List<String> words(String line) {
        return List.of(line.split(" ", -1));
    }

    private static String resp(Object reply) {
        return switch (reply) {
            case List<?> list ->
                "*" + list.size() + "\r\n"
                        + list.stream().map(ScriptedMaster::resp).collect(Collectors.joining());
            case String text when text.matches("[-+:].*") -> text + "\r\n";
            default -> "$" + reply.toString().length() + "\r\n" + reply + "\r\n";
        };
    }

    private void accept() {
        try {
            while (true) {
                Socket link = listener.accept();
                Thread.ofPlatform().daemon().start(() -> serve(link));
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    private void serve(Socket link) {
        try (link) {
            RdbInput in = new RdbInput(link.getInputStream(), "the requests");
            while (true) {
                String request = Words.read(in).stream().map(Words::text).collect(Collectors.joining(" "));
                if (!request.startsWith("REPLCONF ACK")) {
                    link.getOutputStream()
                            .write(answers.getOrDefault(request, "-ERR unknown command\r\n")
                                    .getBytes(ISO_8859_1));
                }
            }
        } catch (IOException ended) {
            // The tool has hung up.
        }
    }

    String url() {
        return "redis://127.0.0.1:" + listener.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
