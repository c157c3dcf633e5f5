package io.ringtail.lua.vm;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.luaj.vm2.Lua;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Prototype;

/** A compiled function: Lua 5.1 instructions, their constants, and names and lines for error messages. Immutable. */
public final class Code implements Census.Shared {
    private static final int MAX_FIELD_BYTES = 64;

    final String source;
    final int[] instructions;
    final @Nullable Object[] constants;

    /** The hash of each constant that is a short string; 0 for others. */
    final int[] hashes;

    final Code[] functions;
    final String[] upvalueNames;
    final int parameterCount;
    final int registerCount;
    final boolean takesVarargs;

    /** Whether the function gets its further arguments in a table {@code arg}, as in Lua 5.0. */
    final boolean needsArgTable;

    private final int[] lines;
    private final List<Local> locals;

    /** A variable that is in scope for the instructions {@code [from, to)}. */
    private record Local(String name, int from, int to) {}

    /** {@code strings} has the strings of the whole chunk, so that each is copied once. */
    Code(Prototype compiled, String source, Map<LuaString, String> strings) {
        if (Math.max(compiled.k.length, compiled.p.length) > Lua.MAXARG_Bx) {
            throw LuaError.of("constant table overflow");
        }
        this.source = source;
        instructions = compiled.code;
        lines = compiled.lineinfo;
        parameterCount = compiled.numparams;
        registerCount = compiled.maxstacksize;
        takesVarargs = compiled.is_vararg != 0;
        needsArgTable = (compiled.is_vararg & Lua.VARARG_NEEDSARG) != 0;
        constants = new Object[compiled.k.length];
        hashes = new int[constants.length];
        for (int i = 0; i < constants.length; i++) {
            constants[i] = constant(compiled.k[i], strings);
            if (constants[i] instanceof String text && text.length() <= MAX_FIELD_BYTES) {
                hashes[i] = Strings.hash(text);
            }
        }
        functions = new Code[compiled.p.length];
        Arrays.setAll(functions, i -> new Code(compiled.p[i], source, strings));
        upvalueNames = new String[compiled.nups];
        Arrays.setAll(upvalueNames, i -> string(compiled.upvalues[i], strings));
        locals = Arrays.stream(compiled.locvars)
                .map(local -> new Local(string(local.varname, strings), local.startpc, local.endpc))
                .toList();
    }

    private static @Nullable Object constant(LuaValue value, Map<LuaString, String> strings) {
        return switch (value.type()) {
            case LuaValue.TSTRING -> string(value.checkstring(), strings);
            case LuaValue.TNUMBER -> Double.valueOf(value.todouble());
            case LuaValue.TBOOLEAN -> Boolean.valueOf(value.toboolean());
            default -> null;
        };
    }

    /** Interned, so that a name is usually the same object as the key that it finds. */
    private static String string(LuaString string, Map<LuaString, String> strings) {
        return strings.computeIfAbsent(string, s -> Strings.of(s.m_bytes, s.m_offset, s.m_length).intern());
    }

    int line(int next) {
        return lines[Math.max(0, next - 1)];
    }

    /** The variable that a register holds at an instruction, or null. */
    @Nullable String localName(int register, int instruction) {
        int below = 0;
        for (Local local : locals) {
            if (local.from <= instruction && instruction < local.to && below++ == register) {
                return local.name;
            }
        }
        return null;
    }

    @Override
    public long measure(Census census) {
        census.add(source);
        census.addAll(constants);
        census.addAll(functions);
        census.addAll(upvalueNames);
        locals.forEach(local -> census.add(local.name));
        return 192 + 8L * instructions.length + 28L * (constants.length + locals.size());
    }
}
