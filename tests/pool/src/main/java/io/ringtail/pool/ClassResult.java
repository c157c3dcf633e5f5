package io.ringtail.pool;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** What has come of one class. Immutable. */
record ClassResult(long testCount, long skippedCount, List<String> failures) {
    /** With three bytes for each, a failure still fits {@link DataOutput#writeUTF}. */
    private static final int FAILURE_CHARS_MAX = 20_000;

    static final ClassResult NONE = new ClassResult(0, 0, List.of());

    ClassResult with(String failure) {
        return plus(new ClassResult(0, 0, List.of(failure)));
    }

    ClassResult plus(ClassResult other) {
        return new ClassResult(
                testCount + other.testCount,
                skippedCount + other.skippedCount,
                Stream.concat(failures.stream(), other.failures.stream()).toList());
    }

    /** In the words of Maven, which tools for continuous integration know. */
    String summary() {
        return "Tests run: " + testCount + ", Failures: " + failures.size() + ", Errors: 0, Skipped: " + skippedCount;
    }

    void write(DataOutput out) throws IOException {
        out.writeLong(testCount);
        out.writeLong(skippedCount);
        out.writeInt(failures.size());
        for (String failure : failures) {
            out.writeUTF(failure.substring(0, Math.min(failure.length(), FAILURE_CHARS_MAX)));
        }
    }

    static ClassResult read(DataInput in) throws IOException {
        ClassResult result = new ClassResult(in.readLong(), in.readLong(), List.of());
        for (int left = in.readInt(); left > 0; left--) {
            result = result.with(in.readUTF());
        }
        return result;
    }
}
