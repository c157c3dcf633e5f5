package io.ringtail.server.migration;

import io.ringtail.server.command.dump.Crc64;
import io.ringtail.server.command.dump.DumpPayload;
import io.ringtail.server.command.dump.OlderPayloads;
import io.ringtail.server.command.dump.RdbFile;
import io.ringtail.server.command.dump.RdbWriter;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Writes an RDB file of the oldest version that can hold its values. Confined to one thread. */
public final class RdbOutput implements KeyExport.Sink {

    private static final String FOR_REDIS_7_0 = "REDIS0010";
    private static final String FOR_REDIS_7_2 = "REDIS0011";
    private static final String FOR_REDIS_7_4 = "REDIS0012";
    private static final String FOR_REDIS_8_8 = "REDIS0014";
    private static final String FOR_VALKEY_9 = "VALKEY080";
    private static final int BUFFER_BYTES = 256 << 10;

    private final FileChannel file;
    private final OutputStream out;
    private String magic = FOR_REDIS_7_0;
    private int database;
    private int writtenDatabase = -1;
    private long keyCount;

    /**
     * @param file is empty, and can be read too
     * @param libraries the payload of {@code FUNCTION DUMP}
     */
    public RdbOutput(FileChannel file, byte[] libraries) throws IOException {
        this.file = file;
        out = new BufferedOutputStream(Channels.newOutputStream(file), BUFFER_BYTES);
        out.write(magic.getBytes(StandardCharsets.US_ASCII));
        out.write(libraries, 0, libraries.length - DumpPayload.FOOTER_SIZE);
    }

    /** For the values that follow. */
    public void select(int selected) {
        database = selected;
    }

    public long keyCount() {
        return keyCount;
    }

    @Override
    public void value(byte[] key, long endMillis, int type, long size, KeyExport.Body body) throws IOException {
        RdbWriter head = new RdbWriter(key.length);
        if (writtenDatabase != database) {
            writtenDatabase = database;
            head.type(RdbFile.DATABASE);
            head.length(database);
        }
        if (endMillis >= 0) {
            head.type(RdbFile.END_MILLIS);
            head.millis(endMillis);
        }
        head.type(type);
        head.string(key);
        out.write(head.array(), 0, head.size());
        body.writeTo(out);
        keyCount++;
        if (OlderPayloads.needsRedis88(type)) {
            magic = FOR_REDIS_8_8;
        } else if (type == DumpPayload.HASH_OF_VALKEY) {
            magic = FOR_VALKEY_9;
        } else if (type == DumpPayload.HASH_WITH_ENDS && magic.compareTo(FOR_REDIS_7_4) < 0) {
            magic = FOR_REDIS_7_4;
        } else if (OlderPayloads.needsRedis72(type) && magic.equals(FOR_REDIS_7_0)) {
            magic = FOR_REDIS_7_2;
        }
    }

    /** The oldest server that reads the file, if fields that expire have decided that; otherwise null. */
    @Nullable
    String readerOfFieldEnds() {
        return magic.equals(FOR_VALKEY_9) ? "Valkey 9" : magic.equals(FOR_REDIS_7_4) ? "Redis 7.4" : null;
    }

    /** Ends the file. Its version is known only now, and the checksum covers that. */
    public void seal() throws IOException {
        out.write(RdbFile.END_OF_FILE);
        out.flush();
        Channels.newOutputStream(file.position(0)).write(magic.getBytes(StandardCharsets.US_ASCII));
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        long checksum = 0;
        for (file.position(0); file.read(buffer.clear()) >= 0; ) {
            checksum = Crc64.update(checksum, buffer.array(), 0, buffer.position());
        }
        out.write(buffer.putLong(checksum).array(), 0, Long.BYTES);
        out.flush();
    }
}
