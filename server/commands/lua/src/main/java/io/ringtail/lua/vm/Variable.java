package io.ringtail.lua.vm;

import org.jspecify.annotations.Nullable;
import org.luaj.vm2.Lua;

/** What an error message calls a value, such as {@code field 'x'}. The instructions tell where the value came from. */
record Variable(String kind, String name) {
    /** In place of a register, for a value that is in none. */
    static final int NO_REGISTER = -1;

    /** The name under which the current builtin was called, or null. */
    static @Nullable Variable callee(Coroutine coroutine, Budget budget) {
        Closure caller = coroutine.closureAt(coroutine.depth - 1);
        if (caller == null) {
            return null;
        }
        int at = coroutine.frames[coroutine.depth - 1].next - 1;
        int instruction = caller.code.instructions[at];
        return switch (Lua.GET_OPCODE(instruction)) {
            case Lua.OP_CALL, Lua.OP_TAILCALL, Lua.OP_TFORLOOP ->
                in(caller.code, at, Lua.GETARG_A(instruction), budget);
            default -> null;
        };
    }

    /** What a register holds at an instruction, or null. */
    static @Nullable Variable in(Code code, int at, int register, Budget budget) {
        if (register < 0 || register >= code.registerCount) {
            return null;
        }
        budget.step(code.instructions.length);
        String local = code.localName(register, at);
        if (local != null) {
            return new Variable("local", local);
        }
        int origin = lastWrite(code, at, register);
        int b = Lua.GETARG_B(origin);
        int c = Lua.GETARG_C(origin);
        return switch (Lua.GET_OPCODE(origin)) {
            case Lua.OP_GETGLOBAL -> new Variable("global", String.valueOf(code.constants[Lua.GETARG_Bx(origin)]));
            case Lua.OP_GETUPVAL -> new Variable("upvalue", code.upvalueNames[b]);
            case Lua.OP_GETTABLE -> new Variable("field", key(code, c));
            case Lua.OP_SELF -> new Variable("method", key(code, c));
            case Lua.OP_MOVE -> b < register ? in(code, at, b, budget) : null;
            default -> null;
        };
    }

    private static String key(Code code, int operand) {
        return Lua.ISK(operand) && code.constants[Lua.INDEXK(operand)] instanceof String name ? name : "?";
    }

    /** The last instruction that writes or tests the register, on the path to {@code end} that takes every jump. */
    private static int lastWrite(Code code, int end, int register) {
        int found = Lua.OP_RETURN;
        int at = 0;
        while (at < end) {
            int instruction = code.instructions[at++];
            if (writes(instruction, register)) {
                found = instruction;
            }
            int skipped = switch (Lua.GET_OPCODE(instruction)) {
                case Lua.OP_JMP, Lua.OP_FORPREP -> Lua.GETARG_sBx(instruction);
                case Lua.OP_CLOSURE -> code.functions[Lua.GETARG_Bx(instruction)].upvalueNames.length;
                case Lua.OP_SETLIST -> Lua.GETARG_C(instruction) == 0 ? 1 : 0;
                default -> 0;
            };
            if (skipped > 0 && at + skipped <= end) {
                at += skipped;
            }
        }
        return found;
    }

    private static boolean writes(int instruction, int register) {
        int a = Lua.GETARG_A(instruction);
        return switch (Lua.GET_OPCODE(instruction)) {
            case Lua.OP_CALL, Lua.OP_TAILCALL -> register >= a;
            case Lua.OP_TFORLOOP -> register >= a + 2;
            case Lua.OP_LOADNIL -> register >= a && register <= Lua.GETARG_B(instruction);
            case Lua.OP_SELF -> register == a || register == a + 1;
            default -> register == a && Lua.testAMode(Lua.GET_OPCODE(instruction));
        };
    }
}
