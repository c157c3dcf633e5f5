package io.ringtail.server.cli;

import io.ringtail.protocol.Printable;
import java.io.PrintStream;
import org.jspecify.annotations.Nullable;

/**
 * Standard output or standard error of the program. Tools print names of keys and files, and what other servers answer.
 * So all text is made {@link Printable} here. Bytes pass unchanged: they are data, or the program's own control
 * sequences. Safe for concurrent use.
 */
final class Terminal extends PrintStream {
    Terminal(PrintStream to) {
        super(to, true, to.charset());
    }

    /** {@code println}, {@code printf} and {@code append} of a subclass all come here. */
    @Override
    public void print(@Nullable String text) {
        super.print(Printable.lines(String.valueOf(text)));
    }

    @Override
    public void print(@Nullable Object value) {
        print(String.valueOf(value));
    }

    @Override
    public void print(char character) {
        print(String.valueOf(character));
    }

    @Override
    public void print(char[] text) {
        print(String.valueOf(text));
    }
}
