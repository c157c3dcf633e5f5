package io.ringtail.server.data;

import io.netty.channel.epoll.Epoll;
import io.ringtail.engine.io.Regions;
import io.ringtail.engine.io.SystemCalls;
import io.ringtail.engine.sstable.Compression;

/** The native code that a node runs: system calls, memory, sockets, compression. Safe for concurrent use. */
public final class NativeCode {
    private NativeCode() {}

    /**
     * Loads it on a thread of its own, while the caller reads the configuration. A thread that needs some of it
     * meanwhile waits.
     */
    public static Thread loadAhead() {
        return Thread.ofPlatform().daemon().name("load-ahead").start(NativeCode::load);
    }

    private static void load() {
        SystemCalls.find();
        Regions.allocate(1).close();
        boolean ignored = Epoll.isAvailable();
        Compression.loadLz4();
    }
}
