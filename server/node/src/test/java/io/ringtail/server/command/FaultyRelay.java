package io.ringtail.server.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Stands between a tool and a server, and answers some requests itself. Serves one connection after the other. */
final class FaultyRelay implements AutoCloseable {
    /** @param reply in RESP, without the last line end; empty for the reply of the server */
    record Fault(boolean reachesServer, String reply) {
        static final Fault NONE = new Fault(true, "");
        static final Fault LOST_REPLY = new Fault(true, "-TIMEOUT the outcome of this write is unknown");
        static final Fault LOST_REQUEST = new Fault(false, "-TIMEOUT the outcome of this write is unknown");
        static final Fault REFUSED = new Fault(false, "-NOREPLICAS its leader has changed; nothing was written");
        static final Fault QUEUE_FULL = new Fault(false, "-ERR too many commands wait for the disk");
    }

    private final ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());

    /** @param faults gets the words of each request, with spaces between them */
    FaultyRelay(int serverPort, Function<String, Fault> faults) throws IOException {
        Thread.ofPlatform().daemon().start(() -> {
            while (!listener.isClosed()) {
                try (Socket tool = listener.accept();
                        Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
                    tool.setTcpNoDelay(true);
                    relay(tool, server, faults);
                } catch (IOException ended) {
                    // The tool has hung up, or the test is over.
                }
            }
        });
    }

    private static void relay(Socket tool, Socket server, Function<String, Fault> faults) throws IOException {
        InputStream requests = new BufferedInputStream(tool.getInputStream());
        InputStream replies = new BufferedInputStream(server.getInputStream());
        while (true) {
            List<String> words = new ArrayList<>();
            String request = read(requests, words);
            Fault fault = faults.apply(String.join(" ", words));
            String reply = "";
            if (fault.reachesServer) {
                server.getOutputStream().write(request.getBytes(ISO_8859_1));
                reply = read(replies, new ArrayList<>());
            }
            tool.getOutputStream().write((fault.reply.isEmpty() ? reply : fault.reply + "\r\n").getBytes(ISO_8859_1));
        }
    }

    /** One value as it has come. Its bulk strings are added to {@code words}. */
    private static String read(InputStream in, List<String> words) throws IOException {
        StringBuilder all = new StringBuilder();
        for (int next = 0; next != '\n'; all.append((char) next)) {
            next = in.read();
            if (next < 0) {
                throw new EOFException();
            }
        }
        char type = all.charAt(0);
        int count =
                type == '*' || type == '$' ? Integer.parseInt(all.substring(1).strip()) : -1;
        if (type == '$' && count >= 0) {
            String bulk = new String(in.readNBytes(count + 2), ISO_8859_1);
            words.add(bulk.substring(0, count));
            all.append(bulk);
        }
        for (int i = 0; type == '*' && i < count; i++) {
            all.append(read(in, words));
        }
        return all.toString();
    }

    int port() {
        return listener.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
