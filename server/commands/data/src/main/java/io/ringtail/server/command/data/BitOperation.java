package io.ringtail.server.command.data;

import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.FIRST_KEY;
import static io.ringtail.server.command.CommandFlag.KEYWISE;
import static io.ringtail.server.command.CommandFlag.WRITE;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyEvent;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * One {@code BITOP}. Its sources are read one after the other, and a shorter source counts as followed by zeros. Made
 * for the command; confined to its thread.
 */
final class BitOperation {
    private static final int FIRST_SOURCE = 3;
    private static final Operator[] OPERATORS = Operator.values();
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

    private enum Operator {
        AND,
        OR,
        XOR,
        NOT,
        /** In the first source and in no other. */
        DIFF,
        /** In another source and not in the first. */
        DIFF1,
        /** In the first source and in another. */
        ANDOR,
        /** In exactly one source. */
        ONE;

        boolean setsFirstApart() {
            return this == DIFF || this == DIFF1 || this == ANDOR;
        }

        /** @param later what the sources behind this one come to */
        long apply(long later, long source) {
            return switch (this) {
                case AND, ANDOR -> later & source;
                case OR -> later | source;
                case XOR -> later ^ source;
                case NOT -> ~source;
                case DIFF -> source & ~later;
                case DIFF1 -> later & ~source;
                case ONE -> throw new IllegalStateException("it needs the bits that several sources have");
            };
        }
    }

    private final Call call;
    private byte[] result = new byte[0];

    /** For {@code ONE}: the bits that several sources have. */
    private byte[] repeated = new byte[0];

    static void register(CommandTable table) {
        table.add("bitop", -4, call -> new BitOperation(call).run())
                .flags(WRITE, KEYWISE, FIRST_KEY, DENYOOM)
                .keys(2, -1, 1)
                .docs(
                        "2.6.0",
                        "O(N), N bytes of all values",
                        "Combines values bit by bit and stores the result.",
                        "<AND|OR|XOR|NOT|DIFF|DIFF1|ANDOR|ONE> destkey key [key ...]");
    }

    private BitOperation(Call call) {
        this.call = call;
    }

    private void run() {
        Operator operator = readOperator();
        call.checkKeys(2, 1);
        // The first source comes last. The others then make up one operand of the operators that set it apart.
        for (int i = call.count() - 1; i >= FIRST_SOURCE; i--) {
            boolean startsAnd = operator == Operator.AND && i == call.count() - 1;
            combine(startsAnd || (operator.setsFirstApart() && i > FIRST_SOURCE) ? Operator.OR : operator, i);
        }
        Key key = call.key(2);
        if (result.length > 0) {
            call.data().write(key, result, 0, result.length, 0);
            call.changed(KeyEvent.SET, 2);
        } else if (call.data().exists(key)) {
            call.data().delete(key);
            call.changed(KeyEvent.DEL, 2);
        }
        call.reply().integer(result.length);
    }

    private Operator readOperator() {
        boolean hasOneSource = call.count() == FIRST_SOURCE + 1;
        for (Operator operator : OPERATORS) {
            if (!call.is(1, operator.name())) {
                continue;
            }
            if (operator == Operator.NOT && !hasOneSource) {
                throw new CommandException("ERR BITOP NOT must be called with a single source key.");
            }
            if (operator.setsFirstApart() && hasOneSource) {
                throw new CommandException("ERR BITOP " + operator + " must be called with at least two source keys.");
            }
            return operator;
        }
        throw CommandException.SYNTAX;
    }

    private void combine(Operator operator, int source) {
        Record record = call.record();
        int size = call.readString(call.key(source), record) ? record.valueSize() : 0;
        result = result.length < size ? Arrays.copyOf(result, size) : result;
        byte[] into = result;
        byte[] array = record.valueArray();
        int offset = record.valueOffset();
        if (operator == Operator.ONE) {
            keepSingleBits(array, offset, size);
            return;
        }
        // A word at a time is faster than what the compiler makes of a loop over the bytes.
        int k = 0;
        for (; k <= size - Long.BYTES; k += Long.BYTES) {
            LONG.set(into, k, operator.apply((long) LONG.get(into, k), (long) LONG.get(array, offset + k)));
        }
        for (; k < size; k++) {
            into[k] = (byte) operator.apply(into[k], array[offset + k]);
        }
        boolean doZerosClear = operator.apply(-1, 0) == 0;
        if (doZerosClear) {
            Arrays.fill(into, size, into.length, (byte) 0);
        }
    }

    private void keepSingleBits(byte[] array, int offset, int size) {
        repeated = repeated.length < size ? Arrays.copyOf(repeated, size) : repeated;
        byte[] once = result;
        byte[] more = repeated;
        for (int k = 0; k < size; k++) {
            more[k] = (byte) (more[k] | (once[k] & array[offset + k]));
            once[k] = (byte) ((once[k] | array[offset + k]) & ~more[k]);
        }
    }
}
