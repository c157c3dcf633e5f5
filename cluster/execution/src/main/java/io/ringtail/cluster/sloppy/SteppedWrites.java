package io.ringtail.cluster.sloppy;

import io.ringtail.cluster.fetch.Peers;
import io.ringtail.cluster.fetch.RunContext;
import io.ringtail.cluster.quorum.Failure;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.quorum.Quorums;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.view.FreedPages;
import io.ringtail.cluster.view.WriteRefusedException;
import io.ringtail.engine.lock.WriteLock;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import io.ringtail.engine.record.WriteKind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The writes of a command that has changed the pages of a tree, in a cluster. They go out in three steps, each when
 * the step before has its quorum:
 *
 * <ol>
 *   <li>the new pages, so that no root refers to a page that the loss of one node could take away;
 *   <li>all other records, the new roots among them;
 *   <li>the tombstones of the replaced pages, which readers of the old root need until then.
 * </ol>
 *
 * <p>The reply waits for the second step. If a step fails, pages may be left that no root refers to. They go when
 * their collection is emptied or deleted. Made for one command; confined to its loop.
 */
final class SteppedWrites {
    private static final int TOMBSTONES_AT_ONCE = 1024;

    private record Write(Key key, Record record, boolean isComputed) {}

    private final RunContext context;
    private final Peers peers;
    private final WriteGroup client;
    private final WriteKind kind;
    private final @Nullable ConsistencyLevel level;
    private final int replyIndex;
    private final List<Write> pages = new ArrayList<>();
    private final List<Write> others = new ArrayList<>();
    private final ArrayDeque<FreedPages> freed = new ArrayDeque<>(1);
    /** How many pages of the first of them have their tombstones. */
    private int buried;

    SteppedWrites(RunContext context, Peers peers) {
        this.context = context;
        this.peers = peers;
        this.client = context.client().writes();
        this.kind = client.kind();
        this.level = context.client().writeLevel();
        this.replyIndex = context.client().reply.index();
    }

    void add(Key key, Record record, boolean isComputed) {
        boolean isPage = MemberKeys.isOfTree(key);
        Key copied = new Key().setEncoded(key.bytes(), 0, key.size());
        List<Write> step = isPage ? pages : others;
        step.add(new Write(copied, new Record().copyOf(record), isComputed || isPage));
    }

    void add(FreedPages replaced) {
        freed.add(replaced);
    }

    void begin() {
        if (pages.isEmpty()) {
            writeOthers();
        } else {
            step(pages, client, this::writeOthers);
        }
    }

    private void writeOthers() {
        step(others, client, this::writeTombstones);
    }

    private void writeTombstones() {
        List<Write> tombstones = new ArrayList<>();
        while (!freed.isEmpty() && tombstones.size() < TOMBSTONES_AT_ONCE) {
            FreedPages first = freed.element();
            tombstones.add(new Write(first.key(buried++, new Key()), first.tombstone(), true));
            if (buried == first.ids().size()) {
                freed.remove();
                buried = 0;
            }
        }
        step(tombstones, new WriteGroup(), this::writeTombstones);
    }

    private void step(List<Write> writes, WriteGroup waiting, Runnable next) {
        if (writes.isEmpty()) {
            return;
        }
        WriteGroup group = waiting.beginStep();
        WriteGroup.FailedWrite refusal = send(writes, group);
        // Not from within the code that counts the answers of replicas.
        Runnable ended = () -> peers.loop().execute(() -> {
            peers.quorums().beginTurn();
            WriteGroup.FailedWrite failure =
                    group.failures().isEmpty() ? refusal : group.failures().getFirst();
            if (failure == null) {
                next.run();
            }
            waiting.endStep(failure);
        });
        if (group.isDone()) {
            ended.run();
        } else {
            group.whenDone(ended);
        }
    }

    /** Returns why not all of them were begun; null if all were. */
    private WriteGroup.@Nullable FailedWrite send(List<Write> writes, WriteGroup group) {
        Quorums quorums = peers.quorums();
        WriteLock exclusive = context.store.writeLock();
        exclusive.lock(writes.stream().mapToLong(write -> Stripes.of(write.key)).reduce(0, (a, b) -> a | b));
        try {
            context.storeCommit.checkStore(kind);
            writes.forEach(write -> quorums.checkWritable(write.key, level));
            context.storeCommit.noteWrite();
            group.writes(kind);
            for (Write write : writes) {
                boolean ignored = write.isComputed
                        ? quorums.writeComputed(write.key, write.record, level, group, replyIndex)
                        : quorums.write(write.key, write.record, level, group, replyIndex);
            }
            return null;
        } catch (QuorumException | WriteRefusedException e) {
            return new WriteGroup.FailedWrite(replyIndex, Failure.of(e));
        } finally {
            exclusive.unlock();
            writes.clear();
        }
    }
}
