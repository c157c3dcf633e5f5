package io.ringtail.lua.vm;

import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A stack of values and of calls. A script begins on the main coroutine of its machine. No coroutine is a thread. */
public final class Coroutine extends ValueStack {
    private static final int MAX_CALLS = 20_000;
    private static final int FRAME_BYTES = 72;
    private static final int KEPT_SLOTS = 1024;

    /** What {@code coroutine.status} tells. */
    public enum Status {
        SUSPENDED,
        RUNNING,
        NORMAL,
        DEAD;

        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Frame 0 belongs to no function. */
    Frame[] frames = new Frame[4];

    int depth;

    /** The end of the latest list of values whose length the code does not know, exclusive. */
    int listEnd;

    Status status = Status.SUSPENDED;

    /** The machine's nesting when this coroutine was resumed. It can yield at this nesting only. */
    int nesting;

    private final Machine machine;
    private @Nullable Upvalue open;

    /** All slots from here on are null. */
    private int used = 2;

    public Coroutine(Machine machine, @Nullable Closure body) {
        super(machine.budget(), 16 * Budget.SLOT_BYTES + 4 * FRAME_BYTES);
        this.machine = machine;
        frames[0] = new Frame(machine, this);
        frames[0].top = 1;
        stack[1] = body;
    }

    public Status status() {
        return status;
    }

    Frame frame() {
        return frames[depth];
    }

    /** The Lua function that runs at a depth; null for a builtin and outside the stack. */
    @Nullable Closure closureAt(int at) {
        return at > 0 && at <= depth && stack[frames[at].slot] instanceof Closure closure ? closure : null;
    }

    /** Makes the slots below {@code end} exist. It may replace {@link #stack}. */
    void reserve(int end) {
        if (end > used) {
            if (end > stack.length) {
                int capacity = end + end / 2;
                machine.budget().allocate((long) (capacity - stack.length) * Budget.SLOT_BYTES);
                stack = Arrays.copyOf(stack, capacity);
            }
            used = end;
        }
    }

    Frame push(int slot, int base, int top, int wanted) {
        if (depth + 1 == frames.length || frames[depth + 1] == null) {
            addFrame();
        }
        Frame frame = frames[++depth];
        frame.slot = slot;
        frame.base = base;
        frame.top = top;
        frame.wanted = wanted;
        frame.next = 0;
        frame.isTailCall = false;
        return frame;
    }

    private void addFrame() {
        if (depth >= MAX_CALLS) {
            throw LuaError.runtime("stack overflow");
        }
        if (depth + 1 == frames.length) {
            machine.budget().allocate((long) frames.length * FRAME_BYTES);
            frames = Arrays.copyOf(frames, frames.length * 2);
        }
        frames[depth + 1] = new Frame(machine, this);
    }

    /** Ends the current call with {@code count} results, which begin at {@code source[from]}. */
    void pop(@Nullable Object[] source, int from, int count) {
        Frame frame = frame();
        int kept = frame.wanted == Frame.ALL ? count : frame.wanted;
        reserve(frame.slot + kept);
        machine.budget().owe(kept);
        for (int i = 0; i < kept; i++) {
            stack[frame.slot + i] = i < count ? source[from + i] : null;
        }
        listEnd = frame.slot + kept;
        depth--;
    }

    /** Ends the current call with one result. */
    void pop(@Nullable Object result) {
        Frame frame = frames[depth--];
        stack[frame.slot] = result;
        for (int i = 1; i < frame.wanted; i++) {
            stack[frame.slot + i] = null;
        }
        listEnd = frame.slot + 1;
    }

    Upvalue capture(int slot) {
        Upvalue above = null;
        Upvalue at = open;
        while (at != null && at.slot > slot) {
            machine.budget().owe(1);
            above = at;
            at = at.below;
        }
        if (at != null && at.slot == slot) {
            return at;
        }
        Upvalue added = new Upvalue(this, slot, at);
        if (above == null) {
            open = added;
        } else {
            above.below = added;
        }
        return added;
    }

    void closeFrom(int slot) {
        while (open != null && open.slot >= slot) {
            Upvalue closing = open;
            open = closing.below;
            closing.close();
        }
    }

    /** Drops all calls above a depth, and their values. */
    void unwind(int toDepth) {
        depth = toDepth;
        int top = frame().top;
        closeFrom(top);
        machine.budget().owe((used - top) / 8);
        Arrays.fill(stack, top, used, null);
    }

    /** Drops all calls, and gives back the memory of a stack that has grown large. */
    void clear() {
        unwind(0);
        used = 1;
        if (stack.length > KEPT_SLOTS) {
            stack = new Object[16];
            frames = Arrays.copyOf(frames, 4);
        }
    }

    @Override
    long measure(Census census) {
        census.addAll(stack);
        return (long) stack.length * Budget.SLOT_BYTES + (long) frames.length * FRAME_BYTES;
    }

    @Override
    String typeName() {
        return "thread";
    }
}
