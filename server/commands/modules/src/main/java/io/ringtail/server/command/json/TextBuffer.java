package io.ringtail.server.command.json;

import java.util.Arrays;

/** JSON text that is being put together, up to the size that a {@link Budget} allows. Confined to one thread. */
final class TextBuffer {
    private final Budget budget;
    private byte[] array;
    private int size;

    TextBuffer(Budget budget, int capacity) {
        this.budget = budget;
        budget.checkText(capacity);
        array = new byte[capacity];
    }

    TextBuffer add(int character) {
        makeRoom(1);
        array[size++] = (byte) character;
        return this;
    }

    TextBuffer add(byte[] text) {
        return add(text, 0, text.length);
    }

    /** Adds {@code text[start, end)}. */
    TextBuffer add(byte[] text, int start, int end) {
        makeRoom(end - start);
        System.arraycopy(text, start, array, size, end - start);
        size += end - start;
        return this;
    }

    /** Adds a comma, unless a container has just been opened. */
    TextBuffer separate() {
        return array[size - 1] == '[' || array[size - 1] == '{' ? this : add(',');
    }

    private void makeRoom(int count) {
        if (count > array.length - size) {
            long needed = (long) size + count;
            budget.checkText(needed);
            array = Arrays.copyOf(array, (int) Math.max(needed, Math.min(budget.sizeMax(), 2L * array.length)));
        }
    }

    /** Takes off the text from an offset on, and returns it. */
    byte[] cut(int start) {
        byte[] tail = Arrays.copyOfRange(array, start, size);
        size = start;
        return tail;
    }

    /** The text is {@code array()[0, size())}. */
    byte[] array() {
        return array;
    }

    int size() {
        return size;
    }

    /** Returns the text. The buffer must not be used afterwards. */
    byte[] finish() {
        return size == array.length ? array : Arrays.copyOf(array, size);
    }
}
