package io.ringtail.server.metrics;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * What the threads of the process were doing at one moment of a long turn. Only threads that run or wait for the disk
 * are asked for their stacks, one by one, so that a sample does not stop all threads. A thread that waits for a core
 * answers when it gets one, so its stack may come after the turn has ended. Safe for concurrent use.
 */
public final class ThreadSample {
    private static final int FRAMES = 6;

    private final Thread loop;
    private final LongTurn.Cause awaited;
    private final Map<String, ThreadActivity> others;
    private final Map<String, String> places = new ConcurrentHashMap<>();

    /** Waits for no other thread. */
    ThreadSample(Thread loop) {
        this.loop = loop;
        boolean awaitsLock = loop.getState() != Thread.State.RUNNABLE;
        others = ThreadActivity.active();
        others.remove(ThreadActivity.nameOf(Thread.currentThread()));
        boolean awaitsDisk = others.remove(ThreadActivity.nameOf(loop)) == ThreadActivity.AWAITS_DISK;
        awaited = awaitsLock ? LongTurn.Cause.LOCK : awaitsDisk ? LongTurn.Cause.DISK : LongTurn.Cause.CPU;
    }

    /** The threads of the JVM itself have no stack. Of threads with one name, the one at work is meant. */
    void askForStacks() {
        places.put(loop.getName(), placeOf(loop));
        Thread[] threads = new Thread[2 * Thread.activeCount()];
        for (Thread thread : Arrays.copyOf(threads, Thread.enumerate(threads))) {
            if (thread.getState() == Thread.State.RUNNABLE && others.containsKey(ThreadActivity.nameOf(thread))) {
                places.put(ThreadActivity.nameOf(thread), placeOf(thread));
            }
        }
    }

    private static String placeOf(Thread thread) {
        String frames = Arrays.stream(thread.getStackTrace())
                .filter(frame -> frame.getClassName().startsWith("io.ringtail."))
                .limit(FRAMES)
                .map(frame -> frame.getClassName()
                                .substring(frame.getClassName().lastIndexOf('.') + 1) + "." + frame.getMethodName())
                .collect(Collectors.joining(" < "));
        return frames.isEmpty() ? "" : " in " + frames;
    }

    /** What the loop was waiting for, if it was not at work. */
    LongTurn.Cause awaited() {
        return awaited;
    }

    /** One for the loop, and one for each other thread that was active. */
    List<String> lines() {
        List<String> lines = new ArrayList<>(List.of(loop.getName() + places.getOrDefault(loop.getName(), "")));
        others.forEach((name, activity) -> lines.add(name
                + (activity == ThreadActivity.RUNS ? " runs" : " waits for the disk")
                + places.getOrDefault(name, "")));
        return lines;
    }
}
