package io.ringtail.server.data;

/**
 * What a node does to the process that it runs in. A server has a process of its own. An embedded node shares the
 * process of a program, and must not end or slow down that program. Safe for concurrent use.
 */
public interface HostProcess {
    /** For a server. */
    HostProcess OWN = new HostProcess() {
        @Override
        public void storeDied() {
            Runtime.getRuntime().halt(70);
        }

        @Override
        public void compilersGiveWay() {
            CompilerThreads.giveWay();
        }
    };

    /** Stops the node at once, without a word. */
    void storeDied();

    /** Stops the node, because a thread that it needs has died. The heap may be full. */
    default void threadDied(Thread thread, Throwable cause) {
        storeDied();
    }

    /** From now on gives requests priority over the JVM's compilers. */
    void compilersGiveWay();
}
