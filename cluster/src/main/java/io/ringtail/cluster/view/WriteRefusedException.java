package io.ringtail.cluster.view;

/** The store does not take writes now; the message is the error reply, with its code. */
public final class WriteRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public WriteRefusedException(String message) {
        super(message, null, false, false);
    }

    public String reply() {
        return String.valueOf(getMessage());
    }
}
