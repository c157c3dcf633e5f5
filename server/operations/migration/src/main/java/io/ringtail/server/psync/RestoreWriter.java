package io.ringtail.server.psync;

import io.ringtail.server.command.dump.Crc64;
import io.ringtail.server.command.dump.DumpPayload;
import io.ringtail.server.migration.KeyExport;
import io.ringtail.server.remote.RemoteServer;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Writes the commands that a follower gets. Confined to the follower's thread. */
final class RestoreWriter implements KeyExport.Sink {

    private static final byte[] RESTORE = ascii("*6\r\n$7\r\nRESTORE\r\n");
    private static final byte[] OPTIONS = ascii("\r\n$7\r\nREPLACE\r\n$6\r\nABSTTL\r\n");
    private static final byte[] LINE_END = ascii("\r\n");

    /** The oldest version of payloads that has all types of Redis 7.0, and that of Valkey's own types. */
    private static final int VERSION = 10;

    private static final int VERSION_OF_VALKEY = 80;

    private final OutputStream out;
    private final Summed summed = new Summed();
    private int database = -1;

    RestoreWriter(OutputStream out) {
        this.out = out;
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    void select(int selected) throws IOException {
        if (database != selected) {
            database = selected;
            command("SELECT", selected);
        }
    }

    /** A word is an array of bytes, or stands for its text. */
    void command(Object... words) throws IOException {
        out.write(ascii("*" + words.length + "\r\n"));
        for (byte[] word : RemoteServer.request(words)) {
            bulk(word);
        }
    }

    /** The follower's clients see all of these commands or none. */
    void transaction(int selected, List<List<byte[]>> all) throws IOException {
        if (!all.isEmpty()) {
            select(selected);
            command("MULTI");
            for (List<byte[]> words : all) {
                command(words.toArray());
            }
            command("EXEC");
        }
    }

    private void bulk(byte[] word) throws IOException {
        out.write(ascii("$" + word.length + "\r\n"));
        out.write(word);
        out.write(LINE_END);
    }

    @Override
    public void value(byte[] key, long endMillis, int type, long size, KeyExport.Body body) throws IOException {
        out.write(RESTORE);
        bulk(key);
        bulk(ascii(Long.toString(Math.max(0, endMillis))));
        out.write(ascii("$" + (1 + size + DumpPayload.FOOTER_SIZE) + "\r\n"));
        summed.checksum = 0;
        summed.write(type);
        body.writeTo(summed);
        summed.write(new byte[] {(byte) (type == DumpPayload.HASH_OF_VALKEY ? VERSION_OF_VALKEY : VERSION), 0});
        new DataOutputStream(out).writeLong(Long.reverseBytes(summed.checksum));
        out.write(OPTIONS);
    }

    /** A large value comes in pieces, and its checksum stands behind it. */
    private final class Summed extends OutputStream {
        long checksum;

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value});
        }

        @Override
        public void write(byte[] bytes, int offset, int size) throws IOException {
            checksum = Crc64.update(checksum, bytes, offset, size);
            out.write(bytes, offset, size);
        }
    }
}
