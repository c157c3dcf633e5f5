package io.ringtail.server.command.service;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.KeyPositions;
import io.ringtail.server.command.KeyUses;
import io.ringtail.server.metrics.Metrics;
import io.ringtail.server.metrics.RecentUse;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Tells {@link HotKeys} of some commands, and {@link RecentUse} of all while there is one. Other commands cost one
 * count. One for each thread that runs commands; confined to it.
 */
public final class UsedKeys implements KeyUses {
    /** Keys of one command that are sampled. */
    private static final int SAMPLED_MAX = 16;
    /** As in Redis, these look at a key without using it. */
    private static final Set<String> LOOKING = Set.of("exists", "type", "ttl", "pttl", "expiretime", "pexpiretime");

    private final Metrics metrics;
    private final Call call;
    private final IntConsumer noteKey = this::noteKey;
    private int untilSample;
    private int weight = 1;

    // Of the command that is being noted.
    private @Nullable Request request;
    private @Nullable RecentUse touched;
    private int toSample;

    public UsedKeys(Metrics metrics, Call call) {
        this.metrics = metrics;
        this.call = call;
    }

    /** The same on all nodes. */
    public static long hash(byte[] array, int offset, int size) {
        return MemberKeys.hash(array, offset, size);
    }

    @Override
    public @Nullable Use of(Key key) {
        RecentUse table = metrics.recentUse;
        if (table == null || !table.follows(key.bytes(), key.userKeyOffset(), key.userKeySize())) {
            return null;
        }
        RecentUse.Use use = table.find(hash(key.bytes(), key.userKeyOffset(), key.userKeySize()), call.clockNanos());
        return use == null ? new Use(Long.MAX_VALUE, 0) : new Use(use.idleMillis(), use.count());
    }

    public void note(Command command, Request answered) {
        if (--untilSample <= 0 || metrics.recentUse != null) {
            noteKeys(command, answered);
        }
    }

    private void noteKeys(Command command, Request answered) {
        // The commands that a script calls are noted themselves.
        if (!command.has(CommandFlag.SCRIPT) && (command.has(CommandFlag.READONLY) || command.has(CommandFlag.WRITE))) {
            request = answered;
            toSample = untilSample <= 0 ? SAMPLED_MAX : 0;
            touched = touches(command) ? metrics.recentUse : null;
            KeyPositions.forEach(command, answered, noteKey);
            request = null;
            touched = null;
        }
        if (untilSample <= 0) {
            weight = metrics.hotKeys.gap();
            // At random, or a client that repeats a few commands would always be seen at the same one.
            untilSample = ThreadLocalRandom.current().nextInt(1, 2 * weight);
        }
    }

    private boolean touches(Command command) {
        String name = command.fullName();
        return call.caller().noTouch()
                ? name.equals("touch")
                : !LOOKING.contains(name) && !name.startsWith("object|") && !name.startsWith("memory|")
                        && !name.startsWith("debug|");
    }

    private void noteKey(int index) {
        Request of = Objects.requireNonNull(request);
        byte[] array = of.array();
        int offset = of.offset(index);
        int size = Math.min(of.size(index), Key.MAX_USER_KEY_SIZE);
        if (touched != null && touched.follows(array, offset, size)) {
            touched.touch(hash(array, offset, size), call.clockNanos());
        }
        if (toSample-- > 0) {
            metrics.hotKeys.add(call.database(), hash(array, offset, size), array, offset, size, weight);
        }
    }
}
