package io.ringtail.cluster.strict;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.JobFindings.Finding;
import io.ringtail.cluster.fetch.Peers;
import io.ringtail.cluster.fetch.RunContext;
import io.ringtail.cluster.fetch.SlotOwners;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.submit.Submission;
import io.ringtail.cluster.view.ChangeSink;
import io.ringtail.cluster.view.Changes;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.cluster.view.Pause;
import io.ringtail.cluster.view.Reroute;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePatch;
import java.util.function.Predicate;

/**
 * The writes of a job that has not been placed, because it has read nothing. A write of one small value goes to its
 * leader in a {@link Submission}. Any other job is restarted, and takes locks. One for each event loop; confined to it.
 */
public final class BlindWrites implements ChangeSink {
    private final RunContext context;
    private final Peers peers;
    private final LocalShards local;
    private final SlotOwners owners;
    private final Predicate<Key> isLed;

    public BlindWrites(RunContext context, Peers peers, SlotOwners owners) {
        this.context = context;
        this.peers = peers;
        this.local = peers.local();
        this.owners = owners;
        this.isLed = key -> peers.isLed(key, context.client().writeLevel());
    }

    /** Whether the changes of a job that is not led have to go through leaders all the same. */
    public boolean needLeader(Changes changes) {
        return changes.count() > 0
                && local.isActive()
                && (changes.hasKey(isLed)
                        || (changes.clears() && !local.shards().allStrict().isEmpty()))
                && (context.client().isPlaced() || !local.has(Flaw.BLIND_WRITE_UNLED));
    }

    /** Submits the staged change, or restarts the job. */
    public void commit(Overlay overlay) {
        ClientState client = context.client();
        Changes changes = overlay.changes();
        if (client.isPlaced()) {
            // Leaders have come since it was placed.
            throw Pause.LATER.restart();
        }
        Key sole = changes.ofSoleRegister();
        if (sole == null || client.intent.writesHere() || changes.encodedBytes() > Submission.RECORD_BYTES_MAX) {
            client.findings().note(Finding.BLIND);
            throw Reroute.FETCH.restart();
        }
        if (followsEarlier(client, sole)) {
            throw Reroute.FETCH.restart();
        }
        overlay.noteCommitted();
        changes.commit(this);
    }

    /** Whether the only change of a job can be {@linkplain #write written} without being staged. */
    public boolean takesUnstaged(Key key, Record register) {
        ClientState client = context.client();
        return !client.isPlaced()
                && !client.intent.writesHere()
                && peers.isLed(key, client.writeLevel())
                && register.valueSize() <= Changes.COPIED_BYTES_MAX
                && !followsEarlier(client, key)
                && !local.has(Flaw.BLIND_WRITE_UNLED);
    }

    /** Whether a write has to wait behind others, which may have to be submitted again. */
    private static boolean followsEarlier(ClientState client, Key key) {
        return client.pending.hasWritesOfEarlierTurns() && client.pending.hasWrite(key);
    }

    @Override
    public void write(Key key, Record register, boolean isWhole) {
        ClientState client = context.client();
        submission(client).add(key, register, client.reply.index());
        client.pending.wrote(key, false, false);
        client.wroteElsewhere();
        client.fetched.skipSlot(key.slot());
    }

    private Submission submission(ClientState client) {
        Submission open = client.openSubmission();
        if (open == null) {
            open = peers.leaders().submit(client.writes(), client.writeLevel(), new Submission.Client() {
                @Override
                public long name() {
                    return owners.nameOf(client);
                }

                @Override
                public void carriedBy(long memberId, int copies) {
                    client.wroteAt(memberId, copies);
                }
            });
            client.submits(open);
            context.storeCommit.noteWrite();
        }
        return open;
    }

    @Override
    public void patch(Key key, ValuePatch patch) {
        throw new IllegalStateException("a patch is no blind write");
    }

    @Override
    public void clear(int database, long hlc) {
        throw new IllegalStateException("a clearing is not submitted");
    }
}
