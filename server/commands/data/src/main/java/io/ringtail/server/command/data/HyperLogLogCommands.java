package io.ringtail.server.command.data;

import static io.ringtail.server.command.CommandFlag.ADMIN;
import static io.ringtail.server.command.CommandFlag.CHANGES_PART;
import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.EXCLUSIVE;
import static io.ringtail.server.command.CommandFlag.FAST;
import static io.ringtail.server.command.CommandFlag.FIRST_KEY;
import static io.ringtail.server.command.CommandFlag.READS_FIRST;
import static io.ringtail.server.command.CommandFlag.WORKER;
import static io.ringtail.server.command.CommandFlag.WRITE;

import io.ringtail.engine.record.Record;
import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyEvent;
import io.ringtail.server.command.StringEditor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** Strings that are {@link HyperLogLog}s. Stateless; each handler is confined to the thread of its call. */
final class HyperLogLogCommands {
    private static final int TESTED_COUNT = 1_000_000;

    private HyperLogLogCommands() {}

    static void register(CommandTable table) {
        table.addWrite("pfadd", -2, HyperLogLogAdd::pfadd)
                .flags(DENYOOM, FAST, CHANGES_PART, READS_FIRST)
                .docs("2.8.9", "O(1) for each element", "Counts elements in.", "key [element [element ...]]");
        table.addRead("pfcount", -2, HyperLogLogCommands::pfcount)
                .flags(EXCLUSIVE)
                .keys(1, -1, 1)
                .docs("2.8.9", "O(K), K keys", "Estimates how many different elements were counted.", "key [key ...]");
        table.addWrite("pfmerge", -2, HyperLogLogCommands::pfmerge)
                .flags(DENYOOM, FIRST_KEY)
                .keys(1, -1, 1)
                .docs("2.8.9", "O(K), K keys", "Counts in what other keys have counted.",
                        "destkey [source [source ...]]");
        table.add("pfdebug", 3, HyperLogLogCommands::pfdebug)
                .flags(WRITE, DENYOOM, ADMIN)
                .keys(2, 2, 1)
                .docs("2.8.9", "O(1)", "Shows or changes the form of a HyperLogLog.",
                        "<GETREG|DECODE|ENCODING|TODENSE> key");
        table.add("pfselftest", 1, HyperLogLogCommands::pfselftest)
                .flags(ADMIN, WORKER)
                .docs("2.8.9", "O(1)", "Checks the estimates for up to a million elements.", "");
    }

    /** Leaves in {@link Call#record} what the key holds; that is empty if it holds nothing. */
    private static HyperLogLog read(Call call, int key) {
        if (call.readString(call.key(key), call.record())) {
            return HyperLogLogSiblings.unite(call, call.record());
        }
        HyperLogLog empty = new HyperLogLog(null, call.typeSettings().sparseBytesMax());
        HyperLogLog.putOrigin(empty.bytes(), HyperLogLogSiblings.originAfter(call, key, call.record()));
        call.record().clear();
        return empty;
    }

    /** Writes over what was read last. Of a dense one only the bytes that differ are written. */
    static void write(Call call, int key, byte[] bytes, int size) {
        Record before = call.record();
        int offset = before.valueOffset();
        boolean isOther = before.valueSize() != size || HyperLogLogSiblings.areIn(before);
        int first = isOther ? 0 : Arrays.mismatch(bytes, 0, size, before.valueArray(), offset, offset + size);
        if (first < 0) {
            return;
        }
        if (call.data().keepsSiblingsToUnite(call.key(key))) {
            call.data().write(call.key(key), bytes, 0, size, before.expireAtMillis(), null);
            return;
        }
        if (isOther || StringEditor.isRewritten(size)) {
            call.data().write(call.key(key), bytes, 0, size, before.expireAtMillis());
            return;
        }
        int last = size - 1;
        while (bytes[last] == before.valueArray()[offset + last]) {
            last--;
        }
        call.data().patch(call.key(key), before, first, bytes, first, last + 1 - first);
    }

    /** Unites all keys; returns whether any of them is dense. */
    private static boolean unite(Call call, byte[] registers) {
        boolean isAnyDense = false;
        for (int key = 1; key < call.count(); key++) {
            HyperLogLog counter = read(call, key);
            counter.raise(registers);
            isAnyDense |= counter.isDense();
        }
        return isAnyDense;
    }

    private static void pfcount(Call call) {
        if (call.count() == 2) {
            call.reply().integer(call.readString(call.key(1), call.record()) ? estimate(call, call.record()) : 0);
            return;
        }
        byte[] registers = new byte[HyperLogLog.REGISTERS];
        boolean ignored = unite(call, registers);
        call.reply().integer(HyperLogLog.estimate(registers));
    }

    private static long estimate(Call call, Record live) {
        boolean isDense = HyperLogLog.checkIsDense(live.valueArray(), live.valueOffset(), live.valueSize());
        return isDense && !HyperLogLogSiblings.areIn(live)
                ? HyperLogLog.estimateDense(live.valueArray(), live.valueOffset())
                : HyperLogLogSiblings.unite(call, live).estimate();
    }

    private static void pfmerge(Call call) {
        byte[] registers = new byte[HyperLogLog.REGISTERS];
        boolean isDense = unite(call, registers);
        HyperLogLog counter = read(call, 1);
        counter.fill(registers, isDense);
        HyperLogLog.markStale(counter.bytes());
        write(call, 1, counter.bytes(), counter.bytes().length);
        call.changed(KeyEvent.PFADD, 1);
        call.reply().ok();
    }

    private static void pfdebug(Call call) {
        HyperLogLog counter = read(call, 2);
        ReplyWriter reply = call.reply();
        if (call.record().isEmpty()) {
            throw new CommandException("ERR The specified key does not exist");
        }
        switch (call.quoted(1).toUpperCase(Locale.ROOT)) {
            case "ENCODING" -> reply.simpleString(counter.isDense() ? "dense" : "sparse");
            case "DECODE" -> {
                if (counter.isDense()) {
                    throw new CommandException("ERR HLL encoding is not sparse");
                }
                List<String> runs = new ArrayList<>();
                counter.eachRun((_, count, value) -> runs.add(HyperLogLog.describe(count, value)));
                reply.bulk(String.join(" ", runs));
            }
            case "TODENSE" -> {
                reply.integer(counter.isDense() ? 0 : 1);
                counter.fill(counter.registers(), true);
            }
            case "GETREG" -> {
                reply.arrayHeader(HyperLogLog.REGISTERS);
                for (byte value : counter.registers()) {
                    reply.integer(value);
                }
                counter.fill(counter.registers(), true);
            }
            default -> throw new CommandException("ERR Unknown PFDEBUG subcommand '" + call.quoted(1) + "'");
        }
        write(call, 2, counter.bytes(), counter.bytes().length);
    }

    private static void pfselftest(Call call) {
        long sparseBytesMax = call.typeSettings().sparseBytesMax();
        byte[] bytes = new byte[HyperLogLog.capacityFor(0)];
        int size = HyperLogLog.putEmpty(bytes);
        EntryBytes element = new EntryBytes();
        for (int count = 1; count <= TESTED_COUNT; count++) {
            long hash = HyperLogLog.hash(element.clear().addInt(count).array(), 0, element.size());
            int after = HyperLogLog.add(bytes, size, hash, sparseBytesMax);
            size = after == HyperLogLog.UNCHANGED ? size : after;
            if (Integer.bitCount(count) != 1) {
                continue;
            }
            HyperLogLog counter = new HyperLogLog(Arrays.copyOf(bytes, size), sparseBytesMax);
            // Six standard errors are 5 %.
            if (Math.abs(HyperLogLog.estimate(counter.registers()) - count) > count / 20) {
                throw new CommandException("ERR TESTFAILED the estimate of " + count + " elements is wrong");
            }
        }
        call.reply().ok();
    }
}
