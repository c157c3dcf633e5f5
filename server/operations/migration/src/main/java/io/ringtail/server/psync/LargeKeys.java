package io.ringtail.server.psync;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.engine.record.Key;
import io.ringtail.server.changes.KeyState;
import io.ringtail.server.changes.NameMessages;
import io.ringtail.server.loop.ThreadHost;
import io.ringtail.server.psync.StringBlocks.BlockHashes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The large keys that have changed, for one follower. They take turns in short steps, between the batches of small
 * keys. A collection is compared with its {@link Shadow}. Any other value is read whole, by a {@link WholePass}. A key
 * that goes on changing rests between two passes. Confined to the follower's thread.
 */
final class LargeKeys {

    /** With more keys, those whose dump is at hand are sent whole. */
    private static final int CROWDED_COUNT = 512;

    /** With more keys or bytes of names, the changes wait in the change lists. */
    private static final int COUNT_MAX = 4096;

    private static final int NAME_BYTES_MAX = 1 << 20;

    /** A rest is so many times the reading time of the pass. Waiting for the follower does not count. */
    private static final int REST_FACTOR = 4;

    private static final long REST_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /** A rest ends when the key has not changed for so long. */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** For so long a key is sent whole after commands have failed to build it. */
    private static final long WHOLE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Whole keys have the thread for so long between two batches of small keys. */
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final class Busy {
        final Key key;
        String type = "";

        /** Whether the key has changed since its last pass began. */
        boolean isChanged;

        long changedNanos;

        /** The follower had all writes before these times: when the key changed, and when the running pass began. */
        long coveredNanos;

        long passCoveredNanos;

        /** Null between passes. */
        @Nullable
        Shadow shadow;

        boolean isBuilding;
        long costNanos;
        long restEndNanos = threads.nanoTime();
        long wholeEndNanos = restEndNanos;

        Busy(Key key) {
            this.key = key;
        }

        boolean isInPass() {
            return shadow != null || wholeKeys.contains(this);
        }

        boolean isDue(long nowNanos, boolean isUrgent) {
            return shadow != null
                    || (isChanged
                            && !isInPass()
                            && (isUrgent || nowNanos - restEndNanos >= 0 || nowNanos - changedNanos > QUIET_NANOS));
        }

        void addCost(long nanos) {
            costNanos += nanos;
            restEndNanos = threads.nanoTime() + Math.min(REST_NANOS_MAX, REST_FACTOR * costNanos);
        }

        void endPass() {
            wholeKeys.remove(this);
            if (shadow != null) {
                shadow.free();
                shadow = null;
            }
        }
    }

    private final ThreadHost threads;
    private final Set<Flaw> flaws;
    private final FollowerRun.Tools tools;
    private final ShadowCache shadows;
    private final RestoreWriter commands;

    /** In the order of their turns. */
    private final LinkedHashMap<ByteBuffer, Busy> byKey = new LinkedHashMap<>();

    /** The keys that wait to be sent whole. Only the first is being read, which bounds the memory. */
    private final LinkedHashSet<Busy> wholeKeys = new LinkedHashSet<>();

    /** The key of the running {@link WholePass}. It counts as lacking even when deleted, for its staging key. */
    private @Nullable Busy sending;

    /** When whole keys next give way to the others. */
    private long turnEndNanos;

    LargeKeys(FollowerRun.Tools tools, RestoreWriter commands, Set<Flaw> flaws) {
        this.flaws = flaws;
        this.tools = tools;
        this.commands = commands;
        shadows = tools.shadows();
        threads = tools.setup().threads();
    }

    /** Notes a change. Returns false if the caller has to send the state itself. */
    boolean take(KeyState state, long coveredNanos) {
        ByteBuffer id = NameMessages.idOf(state.key());
        if (!StateExport.isLarge(state) && (byKey.size() > CROWDED_COUNT || !shadows.admit(state))) {
            if (!byKey.isEmpty() && byKey.remove(id) instanceof Busy former) {
                former.endPass();
            }
            shadows.forget(state.key());
            return false;
        }
        Busy busy = byKey.computeIfAbsent(id, _ -> new Busy(state.key()));
        busy.type = Objects.requireNonNull(state.type());
        busy.coveredNanos = busy.isChanged ? busy.coveredNanos : coveredNanos;
        busy.isChanged = busy.shadow == null || !flaws.contains(Flaw.CHANGE_DURING_PASS_FORGOTTEN);
        busy.changedNanos = threads.nanoTime();
        return true;
    }

    void clear(int database) {
        byKey.values().stream().filter(busy -> busy.key.database() == database).forEach(Busy::endPass);
        byKey.values().removeIf(busy -> busy.key.database() == database);
        shadows.clear(database);
    }

    /** How far the follower has been given all writes, if the reader has come to a time. */
    long coveredNanos(long readNanos) {
        long lagNanos = sending == null ? 0 : readNanos - sending.passCoveredNanos;
        for (Busy busy : byKey.values()) {
            if (busy.isInPass() || busy.isChanged) {
                lagNanos =
                        Math.max(lagNanos, readNanos - (busy.isInPass() ? busy.passCoveredNanos : busy.coveredNanos));
            }
        }
        return readNanos - lagNanos;
    }

    /**
     * Takes steps for about so long, and one at least. Returns whether more steps may be due.
     *
     * @param isUrgent ends all rests
     */
    boolean work(long nanos, boolean isUrgent) throws IOException {
        long startNanos = threads.nanoTime();
        while (true) {
            long nowNanos = threads.nanoTime();
            boolean isFull = dropIdleKeys();
            List<Busy> due = byKey.values().stream()
                    .filter(busy -> busy.isDue(nowNanos, isUrgent || isFull))
                    .limit(CROWDED_COUNT)
                    .toList();
            if (due.isEmpty()) {
                return hasWholeKeys();
            }
            for (Busy busy : due) {
                byKey.putLast(NameMessages.idOf(busy.key), busy);
                step(busy);
                if (!isFull && threads.nanoTime() - startNanos >= nanos) {
                    return true;
                }
            }
        }
    }

    /** Returns whether there were too many keys to take more changes. */
    private boolean dropIdleKeys() {
        long nowNanos = threads.nanoTime();
        boolean isFull = byKey.size() > COUNT_MAX
                || byKey.keySet().stream().mapToLong(ByteBuffer::limit).sum() > NAME_BYTES_MAX;
        byKey.values()
                .removeIf(busy -> !busy.isInPass()
                        && !busy.isChanged
                        && (isFull || (nowNanos - busy.restEndNanos >= 0 && nowNanos - busy.wholeEndNanos >= 0)));
        return isFull;
    }

    private void step(Busy busy) throws IOException {
        long readNanos = tools.answers().readNanos();
        tools.answers().select(busy.key.database());
        if (!busy.isInPass()) {
            busy.isChanged = false;
            busy.passCoveredNanos = busy.coveredNanos;
            busy.costNanos = 0;
            busy.isBuilding = false;
            busy.shadow = shadows.take(busy.key);
        }
        if (!compare(busy) && !build(busy)) {
            wholeKeys.add(busy);
        }
        busy.addCost(tools.answers().readNanos() - readNanos);
    }

    boolean hasWholeKeys() {
        return !wholeKeys.isEmpty();
    }

    /** Returns when no key waits to be sent whole. */
    void sendWholeKeys(OtherKeys others) throws IOException {
        turnEndNanos = threads.nanoTime() + TURN_NANOS;
        while (hasWholeKeys()) {
            sending = wholeKeys.getFirst();
            new WholePass(sending, others).run();
        }
        sending = null;
    }

    /** Reads one key whole, and sends it. Other keys are sent during its reads, and between the steps of a string. */
    private final class WholePass implements OwnAnswers.Waiter {
        private final Busy busy;
        private final OtherKeys others;

        WholePass(Busy busy, OtherKeys others) {
            this.busy = busy;
            this.others = others;
        }

        void run() throws IOException {
            OwnAnswers answers = tools.answers().withWaiter(this);
            answers.select(busy.key.database());
            BlockHashes former = shadows.blocksOf(busy.key);
            shadows.forget(busy.key);
            commands.select(busy.key.database());
            boolean goesInBlocks = busy.type.equals("string") && !tools.target().isRingtail();
            try {
                if (!(goesInBlocks && new StringPass(tools, answers, busy.key).run(former, commands, this::giveWay))
                        && !new StateExport(tools, answers, commands).write(busy.key)) {
                    commands.command("UNLINK", busy.key.userKey());
                }
            } catch (OtherKeys.OvertakenException e) {
                // The follower has got a later state of the key.
            }
            busy.addCost(answers.readNanos());
            busy.endPass();
        }

        @Override
        public <T> T await(CompletableFuture<T> result) throws IOException {
            // A key that is read in pages has many short waits.
            while ((turnNanosLeft() == 0 || !threads.await(result, turnNanosLeft())) && !dropIdleKeys()) {
                giveWay();
            }
            return tools.answers().waiter.await(result);
        }

        private long turnNanosLeft() {
            return Math.max(0, turnEndNanos - threads.nanoTime());
        }

        private void giveWay() throws IOException {
            if (!dropIdleKeys()) {
                others.send();
            }
            turnEndNanos = threads.nanoTime() + TURN_NANOS;
            commands.select(busy.key.database());
            tools.leftOut().select(busy.key.database());
            if (!wholeKeys.contains(busy)) {
                throw new OtherKeys.OvertakenException();
            }
        }
    }

    /** Begins a new copy. Returns false if the key has to be sent whole. */
    private boolean build(Busy busy) throws IOException {
        if (shadows.suit(busy.type) && threads.nanoTime() - busy.wholeEndNanos >= 0) {
            busy.shadow = shadows.create(busy.key, busy.type);
            busy.isBuilding = true;
        }
        return compare(busy);
    }

    /** Takes one step of a pass. Returns false if there is no shadow that can take it. */
    private boolean compare(Busy busy) throws IOException {
        Shadow shadow = busy.shadow;
        if (shadow == null) {
            return false;
        }
        Shadow.Step step = shadows.makeRoom() ? shadow.step(tools.answers()) : Shadow.Step.FAILED;
        if (step == Shadow.Step.FAILED) {
            busy.endPass();
            busy.wholeEndNanos = threads.nanoTime() + (busy.isBuilding ? WHOLE_NANOS : 0);
            return false;
        }
        commands.transaction(busy.key.database(), shadow.takeCommands());
        if (step == Shadow.Step.PASSED) {
            tools.leftOut().begin(busy.key);
            if (shadow.isLossy()) {
                tools.leftOut().leaveOut(busy.key.userKey(), "the expiry of its fields, which the target cannot read");
            }
            shadows.keep(busy.key, shadow);
            busy.shadow = null;
        }
        return true;
    }
}
