package io.ringtail.bench.mixes;

import io.ringtail.engine.record.HashSlot;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Reads the commands that a {@link Template} has written. It trusts their bytes. Pure functions. */
final class EncodedCommands {
    private static final int LINE_END = 2;

    private EncodedCommands() {}

    /** The slot of the first word that follows a command's name, from {@code start} on. The buffer stays as it is. */
    static int firstSlot(ByteBuffer written, int start) {
        ByteBuffer in = written.duplicate().flip().position(start);
        // MULTI has no key.
        while (count(in) == 1) {
            skipWord(in);
        }
        skipWord(in);
        byte[] key = word(in);
        return HashSlot.of(key, 0, key.length);
    }

    /** Consumes all commands. */
    static List<List<String>> words(ByteBuffer in) {
        List<List<String>> commands = new ArrayList<>();
        while (in.hasRemaining()) {
            List<String> words = new ArrayList<>();
            for (int left = count(in); left > 0; left--) {
                words.add(new String(word(in), StandardCharsets.UTF_8));
            }
            commands.add(words);
        }
        return commands;
    }

    private static void skipWord(ByteBuffer in) {
        int size = count(in);
        in.position(in.position() + size + LINE_END);
    }

    private static byte[] word(ByteBuffer in) {
        byte[] word = new byte[count(in)];
        in.get(word).position(in.position() + LINE_END);
        return word;
    }

    /** Reads the first line of an array or of a word. */
    private static int count(ByteBuffer in) {
        int count = 0;
        in.get();
        for (byte digit = in.get(); digit != '\r'; digit = in.get()) {
            count = 10 * count + digit - '0';
        }
        in.get();
        return count;
    }
}
