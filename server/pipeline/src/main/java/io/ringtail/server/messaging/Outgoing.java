package io.ringtail.server.messaging;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.execution.Publication;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.engine.record.Key;
import io.ringtail.server.command.Message;
import io.ringtail.server.command.StagedMessages;
import io.ringtail.server.session.Topic;
import io.ringtail.server.session.Tracker;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What one command tells other clients: its messages, and in a cluster the invalidations of its keys.
 * {@link Publication} explains their order. Confined to the command's thread.
 */
public final class Outgoing {
    private final Messaging messaging;
    private final PostOffice office;
    private final StagedMessages staged;
    private final @Nullable Tracker author;

    /** Null on a node alone, where the exclusive section gives the order, and on a worker, which writes nothing. */
    private final @Nullable Publication publication;

    /** Replicas report these keys too, but the reply does not wait for their reports. */
    private Set<Topic> invalidated = Set.of();

    private boolean invalidatesAll;

    /** The members that may have to report an expiry of the command's keys first. */
    private Set<Long> reporters = Set.of();

    private List<Message> messages = List.of();
    private long backlogBytes;

    private Outgoing(
            Messaging messaging,
            int loopIndex,
            @Nullable Tracker tracker,
            StagedMessages staged,
            @Nullable Publication publication) {
        this.messaging = messaging;
        this.office = messaging.offices.get(loopIndex);
        this.staged = staged;
        this.publication = publication;
        author = tracker != null && tracker.noLoop ? tracker : null;
    }

    /** To be called before the commit. May restart the command. Returns null if there is nothing to tell. */
    public static @Nullable Outgoing of(
            Messaging messaging,
            Execution execution,
            int loopIndex,
            @Nullable Tracker tracker,
            StagedMessages staged,
            boolean writes) {
        boolean isReplicated = execution.isDistributed() && !execution.mayBlock();
        boolean invalidates = writes && isReplicated && messaging.isTracked();
        boolean causesEvents = isReplicated && staged.hasSetExpiry() && isExpiryHeard(messaging, execution);
        if (staged.count() == 0 && !invalidates && !causesEvents) {
            return null;
        }
        if (!isReplicated) {
            return new Outgoing(messaging, loopIndex, tracker, staged, null);
        }
        Publication publication = new Publication(execution);
        Outgoing outgoing = new Outgoing(messaging, loopIndex, tracker, staged, publication);
        boolean needsOrder = writes || !execution.client().pending.mayPublish();
        if (causesEvents || (needsOrder && staged.any(message -> messaging.receivers(message.topic()) > 0))) {
            publication.order(messaging.areAllUpgraded());
            if (messaging.audiences.hearsExpiries()) {
                outgoing.reporters = new HashSet<>();
                publication.eachChangedKey(outgoing::addReporter);
            }
        }
        if (invalidates) {
            outgoing.invalidated = new LinkedHashSet<>();
            outgoing.invalidatesAll = publication.clears();
            publication.eachChangedKey(outgoing::addInvalidated);
        }
        return outgoing;
    }

    /**
     * Whether somebody would hear a changed key expire, among the events of its commands. Such a write is ordered
     * although nobody hears the write itself. Each event loop has its own link to the key's reporter, so the next write
     * of the key could arrive there first, and the reporter would never see the expiry.
     */
    private static boolean isExpiryHeard(Messaging messaging, Execution execution) {
        return messaging.audiences.hearsExpiries() && new Publication(execution).changesKey(messaging::mayHearCommands);
    }

    private void addReporter(Key key) {
        reporters.add(messaging.expiries().reporter(key));
    }

    private void addInvalidated(Key key) {
        invalidated.add(Topic.of(Topic.Kind.KEY_PREFIX, key.userKey()));
    }

    /** To be called after the commit, before the exclusive section is left. */
    public void publish() {
        messages = staged.take();
        if (publication == null) {
            office.publish(messages, null);
            return;
        }
        if (publication.waits()) {
            long bytes = messages.stream().mapToLong(Message::heapBytes).sum();
            if (office.admits(bytes, messages.size())) {
                backlogBytes = bytes;
            } else {
                messages = List.of();
            }
        }
        publication.whenWritten(this::written);
    }

    private void written(WriteGroup group) {
        if (backlogBytes > 0) {
            messaging.backlogBytes.addAndGet(-backlogBytes);
        }
        if (publication != null && publication.isVoid()) {
            return;
        }
        if (invalidatesAll || !invalidated.isEmpty()) {
            messaging.changes().written(invalidated, invalidatesAll, author, office, group);
        }
        if (reporters.isEmpty()) {
            office.publish(messages, group);
        } else {
            reporters.forEach(memberId -> office.awaitExpiryEvents(memberId, group));
            group.beforeDone(() -> office.publish(messages, group));
        }
    }
}
