package io.ringtail.server.command.json.regex;

/** Why a pattern is not compiled. The message is a phrase that follows "the regular expression". */
public abstract sealed class RegexException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private RegexException(String message) {
        super(message, null, false, false);
    }

    /** The pattern breaks the syntax. */
    public static final class Invalid extends RegexException {
        private static final long serialVersionUID = 1L;

        Invalid() {
            super("is invalid");
        }
    }

    /** The pattern may be valid, but is beyond a limit of this implementation. */
    public static final class Unsupported extends RegexException {
        private static final long serialVersionUID = 1L;

        Unsupported(String message) {
            super(message);
        }
    }
}
