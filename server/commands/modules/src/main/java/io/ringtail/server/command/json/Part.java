package io.ringtail.server.command.json;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A copy of one entry of a document: the unit that is read, written and merged. See {@link JsonEntries}. Made for one
 * command; confined to its thread.
 */
final class Part {
    static final long NO_ID = 0;

    final byte[] key;

    /** Orders the members of an object; 0 for other parts. */
    final long sequence;

    /** How many containers lie around it. */
    final int depth;

    /** Canonical text, or the reference to a spread container. A change replaces the array. */
    byte[] text;

    /** The id that the entry refers to if the text is a string that is stored in pieces. */
    long stringId = NO_ID;

    /** Whether {@link #text} has still to be written to the entry. */
    boolean isChanged;

    /** Null unless it is a leaf of a {@link RunArray}. */
    final RunArray.@Nullable Stretch stretch;

    Part(byte[] key, long sequence, int depth, byte[] text) {
        this(key, sequence, depth, text, null);
    }

    Part(byte[] key, long sequence, int depth, byte[] text, RunArray.@Nullable Stretch stretch) {
        this.key = key;
        this.sequence = sequence;
        this.depth = depth;
        this.text = text;
        this.stretch = stretch;
    }

    /** Whether the text is brackets around some elements of an array, and not one value. */
    boolean isRun() {
        return stretch != null && stretch.isRun();
    }

    /** Of a leaf: the index behind its last element. */
    long endIndex() {
        return Objects.requireNonNull(stretch).to();
    }

    /** Of a leaf: the index of its first element. */
    long firstIndex() {
        return Objects.requireNonNull(stretch).from();
    }
}
