package io.ringtail.server.process;

/** The event loops of a test's nodes, unless the test names a number. */
public final class Loops {

    public static final int COUNT = Integer.getInteger("ringtail.loops", 1);

    private Loops() {}
}
