package io.ringtail.engine.io;

/**
 * How the operating system weighs one thread against others, by setpriority(2), which on Linux is a thread's own
 * matter. Java's thread priorities do nothing there.
 *
 * <p>A flush on the core that also serves clients would otherwise take whole time slices of several milliseconds, which
 * clients see as latency. Where the call is missing or refused, threads are weighed alike.
 */
public final class ThreadNice {
    private static final int PRIO_PROCESS = 0;
    private static final int CALLING_THREAD = 0;
    private static final long SET_PRIORITY = LinuxCalls.find("setpriority");
    private static final ThreadLocal<Courtesy> COURTESY =
            ThreadLocal.withInitial(() -> new Courtesy(() -> 0, () -> {}));

    private ThreadNice() {}

    /**
     * Has the calling thread give way to others.
     *
     * @param nice 0 for as important as any, up to 19 for when nothing else is to be done
     * @return whether the system agreed
     */
    @SuppressWarnings("ThreadPriorityCheck") // no result depends on yielding
    public static boolean yieldToOthers(int nice) {
        COURTESY.set(new Courtesy(System::nanoTime, Thread::yield));
        return set(CALLING_THREAD, nice);
    }

    /** For long work of this thread. It offers nothing unless the thread {@linkplain #yieldToOthers gives way}. */
    public static Courtesy courtesy() {
        return COURTESY.get();
    }

    /** The same for any thread of this process, by the number that the system knows it by. */
    static boolean set(int thread, int nice) {
        return LinuxCalls.call(SET_PRIORITY, PRIO_PROCESS, thread, nice, 0) == 0;
    }
}
