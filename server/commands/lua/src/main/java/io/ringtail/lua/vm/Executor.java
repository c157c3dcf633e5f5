package io.ringtail.lua.vm;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.luaj.vm2.Lua;

/**
 * Runs instructions, at one step each. An instruction has an operation and the operands A, B and C. A is a register;
 * B and C are mostly a register or a constant.
 *
 * <p>Every call may replace the array of the stack, a metamethod's too. So the loop reads the array anew for each
 * instruction, and {@link #store} gets it after the value has been computed.
 */
final class Executor {
    private final Machine machine;
    private final Budget budget;
    private final Operators operators;

    Executor(Machine machine) {
        this.machine = machine;
        budget = machine.budget();
        operators = machine.operators();
    }

    /** Runs until the coroutine is back at a depth, or has yielded. */
    void run(Coroutine thread, int depth) {
        while (thread.depth > depth && thread.stack[thread.frame().slot] instanceof Closure closure) {
            runFrame(thread, thread.frame(), closure);
        }
    }

    /** Runs until another frame is the current one. */
    private void runFrame(Coroutine thread, Frame frame, Closure closure) {
        Code code = closure.code;
        int[] instructions = code.instructions;
        int base = frame.base;
        int next = frame.next;
        while (true) {
            int word = instructions[next++];
            frame.next = next;
            budget.step(1);
            @Nullable Object[] stack = thread.stack;
            int operation = Lua.GET_OPCODE(word);
            int a = base + Lua.GETARG_A(word);
            int b = Lua.GETARG_B(word);
            int c = Lua.GETARG_C(word);
            switch (operation) {
                case Lua.OP_MOVE -> stack[a] = stack[base + b];
                case Lua.OP_LOADK -> stack[a] = code.constants[Lua.GETARG_Bx(word)];
                case Lua.OP_LOADBOOL -> {
                    stack[a] = b != 0;
                    next += c;
                }
                case Lua.OP_LOADNIL -> Arrays.fill(stack, a, base + b + 1, null);
                case Lua.OP_GETUPVAL -> stack[a] = closure.upvalues[b].get();
                case Lua.OP_SETUPVAL -> closure.upvalues[b].set(stack[a]);
                case Lua.OP_GETGLOBAL ->
                    store(thread, a, field(closure.environment(), code, Lua.GETARG_Bx(word), Variable.NO_REGISTER));
                case Lua.OP_SETGLOBAL -> operators.assign(
                        closure.environment(), code.constants[Lua.GETARG_Bx(word)], stack[a], Variable.NO_REGISTER);
                case Lua.OP_GETTABLE, Lua.OP_SELF -> {
                    Object target = stack[base + b];
                    store(thread, a, Lua.ISK(c)
                            ? field(target, code, Lua.INDEXK(c), b)
                            : operators.index(target, stack[base + c], b));
                    if (operation == Lua.OP_SELF) {
                        store(thread, a + 1, target);
                    }
                }
                case Lua.OP_SETTABLE ->
                    operators.assign(stack[a], operand(code, stack, base, b), operand(code, stack, base, c), a - base);
                case Lua.OP_NEWTABLE -> stack[a] = new Table(budget, tableCount(b), tableCount(c));
                case Lua.OP_ADD, Lua.OP_SUB, Lua.OP_MUL, Lua.OP_DIV, Lua.OP_MOD, Lua.OP_POW -> {
                    Object left = operand(code, stack, base, b);
                    Object right = operand(code, stack, base, c);
                    if (left instanceof Double x && right instanceof Double y) {
                        stack[a] = Operators.compute(operation, x, y);
                    } else {
                        store(thread, a, operators.arithmetic(operation, left, right, b, c));
                    }
                }
                case Lua.OP_UNM ->
                    store(thread, a, operators.arithmetic(operation, stack[base + b], stack[base + b], b, b));
                case Lua.OP_NOT -> stack[a] = !Values.isTrue(stack[base + b]);
                case Lua.OP_LEN -> stack[a] = (double) operators.length(stack[base + b], b);
                case Lua.OP_CONCAT -> store(thread, a, operators.concatenate(thread, base + b, base + c));
                case Lua.OP_JMP -> next += Lua.GETARG_sBx(word);
                case Lua.OP_EQ, Lua.OP_LT, Lua.OP_LE -> {
                    boolean holds = compare(operation, operand(code, stack, base, b), operand(code, stack, base, c));
                    next = branch(instructions, next, holds == (a != base));
                }
                case Lua.OP_TEST -> next = branch(instructions, next, Values.isTrue(stack[a]) == (c != 0));
                case Lua.OP_TESTSET -> {
                    boolean jumps = Values.isTrue(stack[base + b]) == (c != 0);
                    if (jumps) {
                        stack[a] = stack[base + b];
                    }
                    next = branch(instructions, next, jumps);
                }
                case Lua.OP_CALL -> {
                    if (machine.enter(a, listCount(thread, a + 1, b), c - 1)) {
                        return;
                    }
                }
                case Lua.OP_TAILCALL -> {
                    tailCall(thread, frame, a, listCount(thread, a + 1, b));
                    return;
                }
                case Lua.OP_RETURN -> {
                    thread.closeFrom(base);
                    thread.pop(stack, a, listCount(thread, a, b));
                    return;
                }
                case Lua.OP_FORPREP -> {
                    prepareLoop(stack, a);
                    next += Lua.GETARG_sBx(word);
                }
                case Lua.OP_FORLOOP -> next += advanceLoop(stack, a) ? Lua.GETARG_sBx(word) : 0;
                case Lua.OP_TFORLOOP -> next = branch(instructions, next, iterate(thread, a, c));
                case Lua.OP_SETLIST -> {
                    int offset = ((c == 0 ? instructions[next++] : c) - 1) * Lua.LFIELDS_PER_FLUSH;
                    ((Table) stack[a]).fill(offset, stack, a + 1, b == 0 ? thread.listEnd - a - 1 : b);
                }
                case Lua.OP_CLOSE -> thread.closeFrom(a);
                case Lua.OP_CLOSURE -> {
                    Code inner = code.functions[Lua.GETARG_Bx(word)];
                    stack[a] = instantiate(thread, frame, closure, inner);
                    next += inner.upvalueNames.length;
                }
                case Lua.OP_VARARG -> copyVarargs(thread, frame, a, b == 0 ? frame.varargCount : b - 1);
                default -> throw new AssertionError("unknown operation " + operation);
            }
        }
    }

    private static void store(Coroutine thread, int slot, @Nullable Object value) {
        thread.stack[slot] = value;
    }

    private static @Nullable Object operand(Code code, @Nullable Object[] stack, int base, int operand) {
        return Lua.ISK(operand) ? code.constants[Lua.INDEXK(operand)] : stack[base + operand];
    }

    /** A jump follows every test. This takes or skips that jump. */
    private static int branch(int[] instructions, int jump, boolean isTaken) {
        return jump + 1 + (isTaken ? Lua.GETARG_sBx(instructions[jump]) : 0);
    }

    /** The operand is the count plus one, or 0 if the previous instruction has made the list. */
    private static int listCount(Coroutine thread, int from, int operand) {
        return operand == 0 ? thread.listEnd - from : operand - 1;
    }

    /** The operand is a floating-point number with three bits of mantissa. */
    private static int tableCount(int operand) {
        return operand < 8 ? operand : (8 + operand % 8) << (operand / 8 - 1);
    }

    private @Nullable Object field(@Nullable Object target, Code code, int constant, int register) {
        Object key = code.constants[constant];
        if (target instanceof Table table) {
            int hash = code.hashes[constant];
            Object value = hash == 0 ? table.get(key) : table.field((String) key, hash);
            if (value != null || table.metatable() == null) {
                return value;
            }
        }
        return operators.index(target, key, register);
    }

    private boolean compare(int operation, @Nullable Object left, @Nullable Object right) {
        return operation == Lua.OP_EQ
                ? operators.areEqual(left, right)
                : operators.isLess(left, right, operation == Lua.OP_LE);
    }

    private void tailCall(Coroutine thread, Frame frame, int slot, int count) {
        if (!Values.isFunction(thread.stack[slot])) {
            machine.insertCallHandler(slot, count++);
        }
        if (thread.stack[slot] instanceof Builtin) {
            // The frame stays for the builtin's error messages. The next instruction returns the results.
            machine.enter(slot, count, Frame.ALL);
            return;
        }
        thread.closeFrom(frame.base);
        System.arraycopy(thread.stack, slot, thread.stack, frame.slot, count + 1);
        thread.depth--;
        machine.enter(frame.slot, count, frame.wanted);
        frame.isTailCall = true;
    }

    /** A numeric loop has four registers: counter, limit, step, and the script's copy of the counter. */
    private void prepareLoop(@Nullable Object[] stack, int slot) {
        double first = loopNumber(stack[slot], "initial value");
        stack[slot + 1] = loopNumber(stack[slot + 1], "limit");
        Double step = loopNumber(stack[slot + 2], "step");
        stack[slot + 2] = step;
        stack[slot] = first - step;
    }

    private Double loopNumber(@Nullable Object value, String role) {
        Double number = Values.asNumber(value, budget);
        if (number == null) {
            throw LuaError.runtime("'for' " + role + " must be a number");
        }
        return number;
    }

    private static boolean advanceLoop(@Nullable Object[] stack, int slot) {
        double step = (Double) stack[slot + 2];
        double counter = (Double) stack[slot] + step;
        double limit = (Double) stack[slot + 1];
        boolean continues = step > 0 ? counter <= limit : counter >= limit;
        if (continues) {
            Object boxed = counter;
            stack[slot] = boxed;
            stack[slot + 3] = boxed;
        }
        return continues;
    }

    /** A generic loop has the registers iterator, state and position, and then its variables. */
    private boolean iterate(Coroutine thread, int slot, int variableCount) {
        for (int i = slot; i < slot + 3; i++) {
            thread.stack[i + 3] = thread.stack[i];
        }
        machine.callAt(slot + 3, 2, variableCount);
        thread.stack[slot + 2] = thread.stack[slot + 3];
        return thread.stack[slot + 2] != null;
    }

    /** For each variable of the new closure, one of the next instructions tells where it is. */
    private Closure instantiate(Coroutine thread, Frame frame, Closure outer, Code code) {
        Closure closure = new Closure(budget, code, outer.environment());
        for (int i = 0; i < closure.upvalues.length; i++) {
            int word = outer.code.instructions[frame.next + i];
            int index = Lua.GETARG_B(word);
            closure.upvalues[i] =
                    Lua.GET_OPCODE(word) == Lua.OP_MOVE ? thread.capture(frame.base + index) : outer.upvalues[index];
        }
        return closure;
    }

    private void copyVarargs(Coroutine thread, Frame frame, int slot, int count) {
        budget.step(count);
        thread.reserve(slot + count);
        for (int i = 0; i < count; i++) {
            thread.stack[slot + i] = i < frame.varargCount ? thread.stack[frame.base - frame.varargCount + i] : null;
        }
        thread.listEnd = slot + count;
    }
}
