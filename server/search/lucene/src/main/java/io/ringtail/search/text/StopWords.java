package io.ringtail.search.text;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The words that are neither indexed nor searched for. Immutable. */
public final class StopWords {
    /** The list in Redis' manual, which holds for all languages. */
    public static final StopWords DEFAULT = new StopWords(Stream.of(
                    "a is the an and are as at be but by for if in into it no not of on or such that their then there"
                            .split(" "),
                    "these they this to was will with".split(" "))
            .flatMap(Arrays::stream)
            .map(word -> word.getBytes(StandardCharsets.US_ASCII))
            .toList());

    public static final StopWords NONE = new StopWords(List.of());

    private final Set<ByteBuffer> words = new LinkedHashSet<>();

    public StopWords(List<byte[]> words) {
        words.forEach(word -> this.words.add(ByteBuffer.wrap(LowerCase.of(word))));
    }

    /** @param word in lower case */
    public boolean contains(byte[] word) {
        return words.contains(ByteBuffer.wrap(word));
    }

    public List<byte[]> words() {
        return words.stream().map(ByteBuffer::array).toList();
    }
}
