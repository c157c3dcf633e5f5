package io.ringtail.lua.vm;

/** A string that a builtin is putting together. It counts against the budget until the builtin returns. */
public final class Buffer extends HeapObject {
    private static final int INITIAL_BYTES = 64;

    private final Budget budget;
    private final StringBuilder text = new StringBuilder(INITIAL_BYTES);

    private Buffer(Budget budget) {
        super(budget, INITIAL_BYTES);
        this.budget = budget;
    }

    public static Buffer open(Budget budget) {
        return budget.hold(new Buffer(budget));
    }

    /** Adds the low eight bits of a number. */
    public Buffer add(int octet) {
        reserve(1);
        text.append((char) (octet & 0xff));
        return this;
    }

    public Buffer add(String part) {
        reserve(part.length());
        text.append(part);
        return this;
    }

    /** Adds the part {@code [from, to)} of a string. */
    public Buffer add(String source, int from, int to) {
        reserve(to - from);
        text.append(source, from, to);
        return this;
    }

    public int size() {
        return text.length();
    }

    /** Returns the string, and empties the buffer. */
    public String finish() {
        budget.allocateString(text.length());
        String result = text.toString();
        text.setLength(0);
        return result;
    }

    private void reserve(int added) {
        budget.scan(added);
        if (added > text.capacity() - text.length()) {
            budget.allocateString(Math.max(added, text.capacity()));
        }
    }

    @Override
    long measure(Census census) {
        return text.capacity();
    }
}
