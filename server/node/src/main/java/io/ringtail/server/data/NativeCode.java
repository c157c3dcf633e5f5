package io.ringtail.server.data;

import io.netty.channel.epoll.Epoll;
import io.ringtail.engine.io.Regions;
import io.ringtail.engine.io.SystemCalls;
import io.ringtail.engine.sstable.Compression;
import io.ringtail.server.loop.NodeThreads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The native code that a node runs: system calls, memory, sockets, compression. Safe for concurrent use. */
public final class NativeCode {
    private NativeCode() {}

    /**
     * Loads it on a thread of its own, while the caller reads the configuration. A thread that needs some of it
     * meanwhile waits.
     */
    public static Thread loadAhead() {
        return NodeThreads.startDispensable("load-ahead", NativeCode::load);
    }

    /** Says in the log which system calls the node has to do without. */
    public static void logForbiddenCalls() {
        // No static logger: this class is loaded first of all, and a logger takes time to make.
        Logger log = LoggerFactory.getLogger(NativeCode.class);
        if (SystemCalls.isForbidden("mincore")) {
            log.warn("the system call mincore is forbidden, so more reads of cached files wait for worker threads;"
                    + " allow it, in a systemd unit with SystemCallFilter=mincore");
        }
        if (SystemCalls.isForbidden("setpriority")) {
            log.warn("the system call setpriority is forbidden, so compaction does not give way to clients;"
                    + " allow it, in a systemd unit with SystemCallFilter=setpriority");
        }
    }

    private static void load() {
        SystemCalls.find();
        Regions.allocate(1).close();
        boolean ignored = Epoll.isAvailable();
        Compression.loadLz4();
    }
}
