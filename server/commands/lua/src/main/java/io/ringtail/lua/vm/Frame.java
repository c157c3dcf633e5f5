package io.ringtail.lua.vm;

/**
 * One call that has not returned. A {@link Coroutine} reuses its frames.
 *
 * <pre>
 * stack:  function | all arguments, if it takes "..." | registers, or the arguments of a builtin |
 *         slot                                          base                                       top
 * </pre>
 */
final class Frame {
    /** For {@link #wanted}: the caller takes all results. */
    static final int ALL = -1;

    final Arguments arguments;

    /** Where the function is, and where its results go. */
    int slot;

    int base;
    int top;
    int wanted;
    int varargCount;

    /** The index of the instruction after the current one. */
    int next;

    /** Whether this call has replaced the frame of its caller. */
    boolean isTailCall;

    Frame(Machine machine, Coroutine coroutine) {
        arguments = new Arguments(machine, coroutine, this);
    }
}
