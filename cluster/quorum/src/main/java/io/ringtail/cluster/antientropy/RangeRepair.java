package io.ringtail.cluster.antientropy;

import io.ringtail.cluster.antientropy.CompareMessage.Difference;
import io.ringtail.cluster.antientropy.CompareMessage.Floor;
import io.ringtail.cluster.antientropy.CompareMessage.Group;
import io.ringtail.cluster.antientropy.RangeReader.Wanted;
import io.ringtail.cluster.antientropy.RepairedData.Item;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.replica.Refusal;
import io.ringtail.cluster.replica.ReplicaFormat.Hider;
import io.ringtail.cluster.replica.ReplicaFormat;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.cluster.transport.TokenBucket;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.TokenRanges;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * One comparison with another member: makes the data of both equal in some ranges, or only reports whether they are.
 *
 * <pre>
 *   nodes ── COMPARE: which hashes differ? ──► children of those, down to the leaves and below, while many keys are left
 *         └─► ranges ── LIST: keys and versions there ──► records to FETCH, and to send as a WRITE
 * </pre>
 *
 * <p>Each difference is repaired before the search goes on, so the memory needed is small: one path down the tree and
 * two pages of keys. One request is under way at a time. If one side holds nothing in a range, the range is listed at
 * once.
 *
 * <p>Before each step it waits for the rate limit, for clients, and for both sides to have hashed recent writes. It
 * ends early if that takes {@value #STALLED_MILLIS} ms without progress, if the member cannot be reached, or if the
 * topology changes; the caller then tries again later. Nothing is lost by that, because each record is merged by
 * itself.
 *
 * <p>Confined to the loop; work that may wait for the disk runs on other threads.
 */
final class RangeRepair {
    /** So few keys are listed rather than compared by still smaller ranges. */
    static final int LISTED_KEYS_MAX = 16;

    private static final int CALL_TIMEOUT_MILLIS = 10_000;
    private static final int STALLED_MILLIS = 30_000;
    private static final long RETRY_MILLIS = 50;
    private static final long BUSY_MILLIS = 100;
    private static final int UNHASHED_MAX = 20;

    /**
     * What all conversations of a node share. {@code isBusy} says that clients are to be let ahead, {@code isStopped}
     * that it is to end unheard.
     */
    record Surroundings(
            Loop loop,
            Calls calls,
            LongPredicate isReachable,
            LocalReplica here,
            TokenBucket rate,
            BooleanSupplier isBusy,
            BooleanSupplier isStopped,
            RepairCounters counters,
            boolean sends) {
        /** The same for what is also over for other reasons than the node's end. */
        Surroundings endingWhen(BooleanSupplier isOver) {
            return new Surroundings(loop, calls, isReachable, here, rate, isBusy, isOver, counters, sends);
        }

        /**
         * The same for a conversation that sends little and is waited for: it waits neither for clients nor for what
         * repairs send, and does not count as one.
         */
        Surroundings unlimited() {
            TokenBucket ample = new TokenBucket(1 << 30, 1, 0, loop.nanoTime());
            return new Surroundings(
                    loop, calls, isReachable, here, ample, () -> false, isStopped, new RepairCounters(), sends);
        }

        /** The same for a conversation that leaves the member's data as they are. */
        Surroundings fetchingOnly() {
            return new Surroundings(loop, calls, isReachable, here, rate, isBusy, isStopped, counters, false);
        }
    }

    /** Whose descendants are to be compared next. */
    private record Pending(TreeNode node, int bits, boolean isRoot) {
        Group group() {
            return new Group(node, bits, new long[1 << bits]);
        }
    }

    private final Surroundings around;
    private final LocalReplica here;
    private final Loop loop;
    private final long memberId;
    private final List<TreeNode> roots;
    private final int share;
    private final TokenRanges.@Nullable Builder differing;
    private final Consumer<RepairReport> listener;
    private final long epoch;
    private final MessageWriter message = new MessageWriter();

    private final Deque<Pending> pending = new ArrayDeque<>();
    private final Deque<TreeNode> ranges = new ArrayDeque<>();
    private @Nullable Wanted listing;
    private List<Key> toFetch = new ArrayList<>();
    private List<Key> toSend = new ArrayList<>();

    private int groupsMax = CompareMessage.MAX_GROUPS;
    private int unhashedInRow;
    private long progressNanos;
    private boolean ended;
    private long leavesDiffering;
    private long recordsSent;
    private long recordsReceived;
    private long leftOut;
    private long bytes;

    /**
     * @param share whose keys are looked at, as {@link KeyClasses} says
     * @param differing null if what differs is mended; if not, it gets the sixteenths of the roots that differ, and the
     * report counts them
     * @param listener told once, on the loop, and not from within {@link #start}; must not block
     */
    RangeRepair(
            Surroundings around, long memberId, List<TreeNode> roots, int share,
            TokenRanges.@Nullable Builder differing, Consumer<RepairReport> listener) {
        this.around = around;
        this.here = around.here;
        this.loop = around.loop;
        this.memberId = memberId;
        this.roots = List.copyOf(roots);
        this.share = share;
        this.differing = differing;
        this.listener = listener;
        this.epoch = here.ringView().ring().epoch();
    }

    void start() {
        progressNanos = loop.nanoTime();
        beginAnew();
        loop.execute(this::step);
    }

    private boolean mends() {
        return differing == null;
    }

    private void beginAnew() {
        pending.clear();
        ranges.clear();
        for (int i = roots.size() - 1; i >= 0; i--) {
            // One hash for all of it, as it is equal most of the time; but who only wants to know what differs is told
            // where.
            TreeNode root = roots.get(i);
            int bits = mends() ? 0 : Math.min(bitsBelow(root), TreeNode.MAX_DEPTH - root.depth());
            pending.push(new Pending(root, bits, true));
        }
    }

    /**
     * How much deeper the descendants of a node are that are compared at once: not below the leaves, if the node is
     * above them.
     */
    private int bitsBelow(TreeNode node) {
        int leafBits = here.leaves().leafBits();
        return node.depth() < leafBits ? Math.min(CompareMessage.MAX_BITS, leafBits - node.depth()) : CompareMessage.MAX_BITS;
    }

    // ---- one thing after another

    private void step() {
        if (ended || around.isStopped.getAsBoolean()) {
            return;
        }
        if (here.ringView().ring().epoch() != epoch) {
            end("the topology has changed");
            return;
        }
        long waitMillis = around.rate.waitMillis(loop.nanoTime());
        if (around.isBusy.getAsBoolean()) {
            waitMillis = Math.max(waitMillis, BUSY_MILLIS);
        }
        if (waitMillis > 0) {
            // To wait for one's turn is no standstill.
            progressNanos = loop.nanoTime();
            loop.schedule(this::step, waitMillis);
        } else if (!toFetch.isEmpty()) {
            fetch();
        } else if (!toSend.isEmpty()) {
            prepareSend();
        } else if (listing != null) {
            list(listing);
        } else if (!ranges.isEmpty()) {
            TreeNode range = ranges.pop();
            leavesDiffering++;
            listing = new Wanted(share, range.firstToken(), range.lastToken(), new byte[0]);
            list(listing);
        } else if (!pending.isEmpty()) {
            prepareCompare();
        } else {
            // All else is mended; but with what is missing here this node is not to take itself for whole.
            end(leftOut == 0 ? null : leftOut + " records are too far ahead of this node's clock, or lack room");
        }
    }

    private void proceed() {
        progressNanos = loop.nanoTime();
        step();
    }

    private void retryLater(String why) {
        if (loop.nanoTime() - progressNanos > TimeUnit.MILLISECONDS.toNanos(STALLED_MILLIS)) {
            end(why);
        } else {
            loop.schedule(this::step, RETRY_MILLIS);
        }
    }

    private void end(@Nullable String failure) {
        if (!ended) {
            ended = true;
            int failed = failure == null ? 0 : roots.size();
            RepairReport report = new RepairReport(
                    roots.size(), failed, leavesDiffering, recordsSent, recordsReceived, bytes, failure);
            around.counters.add(report);
            loop.execute(() -> listener.accept(report));
        }
    }

    /** Something that may wait for the disk. */
    interface Blocking<T> {
        T run() throws IOException;
    }

    private <T> void offload(Blocking<T> blocking, Consumer<T> then) {
        boolean taken = loop.offload(() -> {
            T result;
            try {
                result = blocking.run();
            } catch (IOException | UncheckedIOException e) {
                loop.execute(() -> end("this node cannot compare: " + e.getMessage()));
                return;
            } catch (OutOfMemoryError e) {
                loop.execute(() -> end("this node has no memory for a comparison now"));
                return;
            } catch (RuntimeException e) {
                // The caller must learn of the end.
                loop.execute(() -> end("this node cannot compare: " + e));
                throw e;
            }
            loop.execute(() -> {
                if (!ended && !around.isStopped.getAsBoolean()) {
                    then.accept(result);
                }
            });
        });
        if (!taken) {
            retryLater("too many requests wait for this node's disk");
        }
    }

    private void spend(int count) {
        bytes += count;
        around.rate.spend(count);
    }

    private MessageWriter begin(MessageWriter writer, MessageType type) {
        return Calls.begin(writer, type).writeLong(epoch).writeLong(here.clock().nowHlc());
    }

    /** @param answered deals with what the answer carries behind its status */
    private void send(MessageWriter request, Consumer<MessageReader> answered) {
        Consumer<Boolean> failed =
                timedOut -> end(timedOut ? "the member did not answer in time" : "the member cannot be reached");
        if (around.calls.ask(memberId, request, CALL_TIMEOUT_MILLIS, body -> replied(body, answered), failed)) {
            spend(request.size());
        } else {
            failed.accept(false);
        }
    }

    private void replied(MessageReader body, Consumer<MessageReader> answered) {
        if (ended) {
            return;
        }
        spend(body.remaining());
        Refusal refusal = Refusal.read(memberId, body, here.ringView());
        if (refusal == null) {
            answered.accept(body);
            return;
        }
        switch (refusal.status()) {
            case STALE_EPOCH, BEHIND -> end("the member goes by another topology");
            case FROZEN -> end("the topology is changing");
            case CLOCK -> end("the member takes nothing from a clock that is so far ahead");
            default -> retryLater(refusal.why());
        }
    }

    // ---- which ranges differ

    /** What there is to ask about, as far as this node has hashed it. */
    private record Question(boolean isReady, List<Floor> floors, List<Group> groups, List<TreeNode> few) {}

    private void prepareCompare() {
        // They stay where they are until they have been answered: whatever comes in between is tried again.
        List<Pending> taken = pending.stream().limit(groupsMax).toList();
        offload(() -> question(taken), question -> {
            if (!question.isReady) {
                awaitHashes("this node has not hashed what it holds yet");
            } else if (question.groups.isEmpty()) {
                compared(taken, question);
                proceed();
            } else {
                compare(taken, question);
            }
        });
    }

    /**
     * Large leaves that are written all the time may use up each piece of hashing, so that the others of a question are
     * never reached. Then less is asked at once, down to one leaf, which is always hashed whole.
     */
    private void awaitHashes(String why) {
        Pending next = pending.element();
        int bits = Math.min(CompareMessage.MAX_BITS, here.leaves().leafBits() - next.node.depth());
        if (++unhashedInRow >= UNHASHED_MAX && mends() && (groupsMax > 1 || bits > 0)) {
            if (groupsMax == 1) {
                pending.pop();
                for (int i = (1 << bits) - 1; i >= 0; i--) {
                    pending.push(new Pending(next.node.child(i, bits), 0, false));
                }
            }
            groupsMax = 1;
            unhashedInRow = 0;
        }
        retryLater(why);
    }

    /** What was taken has been dealt with, but for what is found to differ. */
    private void compared(List<Pending> taken, Question question) {
        unhashedInRow = 0;
        groupsMax = CompareMessage.MAX_GROUPS;
        taken.forEach(unused -> pending.pop());
        question.few.forEach(ranges::push);
    }

    private Question question(List<Pending> taken) {
        List<Floor> floors = mends() ? here.data().floors() : List.of();
        List<Group> groups = new ArrayList<>();
        List<TreeNode> few = new ArrayList<>();
        if (!here.refresh(taken.stream().map(Pending::group))) {
            return new Question(false, floors, List.of(), List.of());
        }
        for (Pending each : taken) {
            Group group = each.group();
            boolean mayBeListed = !each.isRoot && !here.isKept(group);
            // No smaller range divides a collection, and each further level would read all of it again.
            boolean isIndivisible = mayBeListed && here.reader().holdsOneToken(each.node);
            int keys = isIndivisible ? 0 : here.hash(group, share, group.hashes());
            if (mayBeListed && keys <= LISTED_KEYS_MAX) {
                few.add(each.node);
            } else {
                groups.add(group);
            }
        }
        return new Question(true, floors, groups, few);
    }

    private void compare(List<Pending> taken, Question question) {
        CompareMessage.writeRequest(begin(message, MessageType.COMPARE), question.floors, share, question.groups);
        int asked = question.groups.stream().mapToInt(group -> group.hashes().length).sum();
        send(message, body -> {
            List<Floor> floors = CompareMessage.readFloors(body);
            if (!body.readBoolean()) {
                body.finish();
                awaitHashes("the member has not hashed what it holds yet");
                return;
            }
            List<Difference> differences = CompareMessage.readDifferences(body, asked);
            body.finish();
            TokenRanges.Builder found = differing;
            if (found != null) {
                compared(taken, question);
                forEach(question.groups, differences, (node, _) -> found.add(node.firstToken(), node.lastToken()));
                leavesDiffering += differences.size();
                proceed();
            } else if (isLater(floors, question.floors)) {
                // Not before both have the same floors: what is void on one side only would look like a difference.
                offload(() -> raise(floors), unused -> {
                    beginAnew();
                    proceed();
                });
            } else {
                compared(taken, question);
                descend(question.groups, differences);
                proceed();
            }
        });
    }

    private boolean raise(List<Floor> floors) throws IOException {
        here.data().raise(floors, epoch);
        return true;
    }

    private boolean isLater(List<Floor> theirs, List<Floor> own) {
        for (Floor floor : theirs) {
            long known = own.stream()
                    .filter(each -> each.database() == floor.database())
                    .mapToLong(Floor::hlc)
                    .findFirst()
                    .orElse(0);
            // One that is too far ahead is not taken, however often it is told.
            if (Long.compareUnsigned(floor.hlc(), known) > 0 && !here.clock().isTooFarAhead(floor.hlc())) {
                return true;
            }
        }
        return false;
    }

    private void descend(List<Group> groups, List<Difference> differences) {
        forEach(groups, differences, (node, oneIsEmpty) -> {
            int bits = bitsBelow(node);
            if (oneIsEmpty || node.depth() + bits > TreeNode.MAX_DEPTH) {
                ranges.push(node);
            } else {
                pending.push(new Pending(node, bits, false));
            }
        });
    }

    /** @param taker is given each node that differs, and whether either side holds nothing there */
    private static void forEach(List<Group> groups, List<Difference> differences, BiConsumer<TreeNode, Boolean> taker) {
        int next = 0;
        int before = 0;
        for (Group group : groups) {
            int count = group.hashes().length;
            for (; next < differences.size() && differences.get(next).index() < before + count; next++) {
                int index = differences.get(next).index() - before;
                taker.accept(group.child(index), group.hashes()[index] == 0 || differences.get(next).isEmpty());
            }
            before += count;
        }
    }

    // ---- which keys

    private void list(Wanted wanted) {
        wanted.write(begin(message, MessageType.LIST));
        send(message, body -> {
            ListedPage page = new ListedPage(wanted, body);
            offload(
                    () -> {
                        page.compare(here.reader());
                        // Hashed again next time: if the hash of this range was wrong, it would differ for ever.
                        here.leaves().mark(wanted.startToken(), wanted.throughToken());
                        return page;
                    },
                    compared -> {
                        listing = compared.rest;
                        toFetch.addAll(compared.toFetch);
                        toSend.addAll(around.sends ? compared.toSend : List.of());
                        proceed();
                    });
        });
    }

    // ---- their records

    private void fetch() {
        List<Key> asked = RangeReader.writeKeys(begin(message, MessageType.FETCH), toFetch);
        send(message, body -> {
            List<Item> items = RangeReader.readRecords(body, asked);
            offload(() -> here.data().accept(items, epoch), taken -> {
                recordsReceived += taken.taken();
                leftOut += taken.leftOut();
                toFetch = new ArrayList<>(toFetch.subList(items.size(), toFetch.size()));
                proceed();
            });
        });
    }

    // ---- records of this node

    /**
     * @param keys how many of those to be sent it is about, records that are gone among them
     * @param items what is sent
     */
    private record Batch(MessageWriter write, int keys, List<Item> items) {}

    private void prepareSend() {
        List<Key> keys = List.copyOf(toSend);
        offload(() -> batch(keys), batch -> {
            if (batch.items.isEmpty()) {
                sent(batch);
                return;
            }
            send(batch.write, body -> refused(batch, body));
        });
    }

    private Batch batch(List<Key> keys) throws IOException {
        MessageWriter write = begin(new MessageWriter(), MessageType.WRITE);
        int countAt = write.size();
        write.writeInt(0);
        Record record = new Record();
        int count = 0;
        List<Item> items = new ArrayList<>();
        try (StoreSession session = here.reader().session()) {
            while (count < keys.size() && write.size() < RangeReader.BATCH_BYTES) {
                Key key = keys.get(count++);
                if (!RangeReader.read(session, key, record).isEmpty()) {
                    write.writeByte(0).writeKey(key).writeRecord(record);
                    items.add(new Item(key, new Record().versionsOf(record)));
                }
            }
        }
        write.setInt(countAt, items.size());
        return new Batch(write, count, items);
    }

    /**
     * What is refused there is hidden by something later, too far ahead of the clock there, or void: was superseded by
     * what that replica has forgotten since. Then it goes here, too.
     */
    private void refused(Batch batch, MessageReader body) {
        Hider[] hiders = ReplicaFormat.readHiders(body, batch.items.size());
        List<Item> superseded = new ArrayList<>();
        for (int i = 0; i < batch.items.size(); i++) {
            Hider hider = hiders == null ? null : hiders[i];
            if (hider == null) {
                recordsSent++;
            } else if (hider.actor() == StoreSession.FLOOR_ACTOR && hider.hlc() != ReplicaFormat.REFUSED_FOR_CLOCK) {
                superseded.add(batch.items.get(i));
            }
        }
        if (superseded.isEmpty()) {
            sent(batch);
        } else {
            offload(() -> here.data().supersede(superseded, epoch), unused -> sent(batch));
        }
    }

    private void sent(Batch batch) {
        toSend = new ArrayList<>(toSend.subList(batch.keys, toSend.size()));
        proceed();
    }
}
