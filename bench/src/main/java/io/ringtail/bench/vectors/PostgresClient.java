package io.ringtail.bench.vectors;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/**
 * As much of version 3 of PostgreSQL's protocol as gives pgvector its fastest path: a prepared statement with binary
 * values, and a binary {@code COPY}. The server must trust the user. Confined to one thread at a time.
 */
final class PostgresClient implements Closeable {
    static final String USER = "bench";

    private static final int VERSION = 3 << 16;
    private static final int TIMEOUT_MILLIS = 3_600_000;
    private static final short BINARY = 1;

    /** The name of the one prepared statement. */
    private static final String STATEMENT = "s\0";

    /** A signature, no flags, and no extension. */
    private static final String COPY_HEADER = "PGCOPY\n\377\r\n\0" + "\0".repeat(8);

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;

    PostgresClient(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
            byte[] parameters = bytes("user\0" + USER + "\0database\0postgres\0\0");
            out.writeInt(2 * Integer.BYTES + parameters.length);
            out.writeInt(VERSION);
            out.write(parameters);
            awaitReady();
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** Returns the first column of each row, as text. */
    List<String> execute(String sql) throws IOException {
        send('Q', bytes(sql + "\0"));
        return awaitReady().stream()
                .map(value -> StandardCharsets.UTF_8.decode(value).toString())
                .toList();
    }

    /** Fills a table of two columns: the number of the row, and a value in its binary form. */
    void copy(String table, int count, IntFunction<byte[]> values) throws IOException {
        send('Q', bytes("COPY " + table + " FROM STDIN (FORMAT binary)\0"));
        send('d', bytes(COPY_HEADER));
        for (int id = 0; id < count; id++) {
            byte[] value = values.apply(id);
            ByteBuffer row = ByteBuffer.allocate(Short.BYTES + 3 * Integer.BYTES + value.length);
            send(
                    'd',
                    row.putShort((short) 2)
                            .putInt(Integer.BYTES)
                            .putInt(id)
                            .putInt(value.length)
                            .put(value)
                            .array());
        }
        send('c', new byte[0]);
        awaitReady();
    }

    /** Prepares a statement that has one parameter and returns integers. */
    void prepare(String sql) throws IOException {
        // The server infers the type of the parameter.
        send('P', bytes(STATEMENT + sql + "\0" + "\0\0"));
        send('S', new byte[0]);
        awaitReady();
    }

    /** Runs the prepared statement in one round trip. */
    List<Integer> executePrepared(byte[] parameter) throws IOException {
        byte[] names = bytes("\0" + STATEMENT);
        ByteBuffer bind = ByteBuffer.allocate(names.length + 5 * Short.BYTES + Integer.BYTES + parameter.length);
        short one = 1;
        bind.put(names).putShort(one).putShort(BINARY);
        bind.putShort(one).putInt(parameter.length).put(parameter);
        bind.putShort(one).putShort(BINARY);
        send('B', bind.array());
        // The unnamed portal, and no limit on its rows.
        send('E', new byte[1 + Integer.BYTES]);
        send('S', new byte[0]);
        return awaitReady().stream().map(ByteBuffer::getInt).toList();
    }

    private void send(char type, byte[] body) throws IOException {
        out.writeByte(type);
        out.writeInt(Integer.BYTES + body.length);
        out.write(body);
    }

    /** Reads up to ReadyForQuery, and returns the value of each row. Rows must have one column. */
    private List<ByteBuffer> awaitReady() throws IOException {
        out.flush();
        List<ByteBuffer> values = new ArrayList<>();
        while (true) {
            byte type = in.readByte();
            byte[] body = in.readNBytes(in.readInt() - Integer.BYTES);
            switch (type) {
                case 'Z' -> {
                    return values;
                }
                case 'D' -> values.add(ByteBuffer.wrap(body).position(Short.BYTES + Integer.BYTES));
                case 'E' ->
                    throw new IOException(
                            "PostgreSQL answers: " + new String(body, StandardCharsets.UTF_8).replace('\0', ' '));
                default -> {
                    // The other messages are acknowledgements and notices.
                }
            }
        }
    }

    /** Each character is one byte. */
    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
