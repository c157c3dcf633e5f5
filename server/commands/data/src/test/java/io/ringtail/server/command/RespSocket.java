package io.ringtail.server.command;

import io.ringtail.server.process.Patience;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A connection to a server on this machine, whose answers are told as {@link RespText}. Confined to its thread. */
final class RespSocket implements AutoCloseable {
    private final Socket socket;
    private final InputStream in;

    RespSocket(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(Patience.MILLIS);
        in = new BufferedInputStream(socket.getInputStream());
    }

    /** Characters of the words are bytes. */
    String ask(List<String> words) throws IOException {
        return askAll(List.of(words)).getFirst();
    }

    /** Sends all requests before it reads the first reply. */
    List<String> askAll(List<List<String>> requests) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (List<String> words : requests) {
            out.writeBytes(("*" + words.size() + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
            for (String word : words) {
                out.writeBytes(("$" + word.length() + "\r\n" + word + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
            }
        }
        socket.getOutputStream().write(out.toByteArray());
        List<String> replies = new ArrayList<>();
        for (int i = 0; i < requests.size(); i++) {
            replies.add(RespText.read(in));
        }
        return replies;
    }

    /** Words have a space between them. */
    String ask(String line) throws IOException {
        return ask(List.of(line.split(" ", -1)));
    }

    /** Sends an inline command without reading its reply. */
    void send(String line) throws IOException {
        socket.getOutputStream().write((line + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
    }

    /** The next reply or pushed message. */
    String read() throws IOException {
        return RespText.read(in);
    }

    boolean hasInput() throws IOException {
        return in.available() > 0;
    }

    int port() {
        return socket.getPort();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
