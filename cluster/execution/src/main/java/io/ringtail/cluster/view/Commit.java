package io.ringtail.cluster.view;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import org.jspecify.annotations.Nullable;

/**
 * Where the changes of a command go: into this node's store, or to all replicas.
 *
 * <p>The checks are made while a change is staged, and may throw an error or a {@link Restart}. The writes follow in
 * the same exclusive section, and never restart the command. Confined to its thread.
 */
public interface Commit extends ChangeSink {
    /** Whether the node has no others, so that its store has all there is of each key. */
    default boolean isStandalone() {
        return false;
    }

    /** For a command that neither fails nor needs anything new after its first change. */
    default CommitTiming earliestTiming(boolean isGuarded) {
        return CommitTiming.SOLE_UNSTAGED;
    }

    /** Throws unless the key can be written now. Null stands for all keys of a database. */
    void check(@Nullable Key key);

    /** Throws unless this node may now make the next state of a collection or of a key with siblings. */
    default void checkState(Key key) {
        check(key);
    }

    /** Whether the other side of a cut may write the key too, and this node could make a causal state of it. */
    default boolean mayMeetRivals(Key key) {
        return false;
    }

    /** In a cluster: whether the command has read this node's store, as the leader of the key. */
    default boolean holdsOnlyWhatWasRead(Key key) {
        return false;
    }

    /**
     * What this node holds of a key, where that may be more than the source shows; null elsewhere. A new state claims
     * to know all earlier writes of this node, so none of them may be missing from it. Valid until the next call.
     */
    default @Nullable Record heldBeside(Key key) {
        return null;
    }

    /**
     * Comes before a causal write. If other replicas may hold {@link io.ringtail.engine.record.Remains} of the key that
     * the state does not know, it becomes a tombstone that hides them. Returns whether it has.
     *
     * @param state all that the command has read and this node holds of the key
     */
    default boolean maybeBury(Key key, Record state) {
        return false;
    }

    /** Whether all nodes can read a header that holds elements. Throws when they cannot read the type at all. */
    default boolean mayHoldElements(CollectionType type) {
        // A single node stores sets and hashes at any version.
        boolean needsVersion = type != CollectionType.SET && type != CollectionType.HASH;
        if (needsVersion && ProtocolVersion.NEWEST < ProtocolVersion.leastFor(type)) {
            throw heldBack("a " + type.title() + " cannot be written");
        }
        return ProtocolVersion.NEWEST >= ProtocolVersion.ELEMENTS;
    }

    /** Whether all nodes speak a version of the node protocol. For writes that can do without it. */
    default boolean hasReached(int version) {
        return ProtocolVersion.NEWEST >= version;
    }

    /** Throws unless all nodes speak a version of the node protocol. The error names the feature that needs it. */
    default void checkVersion(int least, String feature) {
        if (ProtocolVersion.NEWEST < least) {
            throw heldBack(feature + " cannot be used");
        }
    }

    private static QuorumException heldBack(String refusal) {
        return new QuorumException("ERR " + refusal + ": this node is held to version " + ProtocolVersion.NEWEST
                + " of the node protocol");
    }

    /** Whether all replicas hold the same record of a key. False as well when one of them does not tell. */
    default boolean allAgree(Key key) {
        return true;
    }

    /**
     * Sees to it that {@link #patch} will not take long.
     *
     * @param read the value as the command sees it, possibly without its bytes; empty when there is none
     * @param end of the changed bytes, exclusive
     * @return false when the whole value has to be written instead
     */
    boolean preparePatch(Key key, Record read, int start, int end);

    /** Has a large value copied for another key outside of the section; whether {@link #writeCopy} finds the copy. */
    default boolean prepareCopy(Key from, Record read, Key to) {
        return false;
    }

    /** Gives the copy its version. False, and nothing done, when it has to be written as any other value. */
    default boolean writeCopy(Key to, Record header) {
        return false;
    }

    /**
     * Whether the changes of the running command will take effect all at once, so that their order and the states
     * between them do not matter.
     */
    default boolean isAtomic() {
        return true;
    }

    /** Whether the running command can start again on a worker. */
    default boolean mayRunOnWorker() {
        return true;
    }

    /** Whether the running command may stage changes in a spill, to be committed as one with its other changes. */
    default boolean takesSpill() {
        return false;
    }

    /** Commits the only change of a command. False, and nothing done, if the change has to be staged. */
    default boolean writeUnstaged(Key key, Record register) {
        return false;
    }

    /** The command has committed changes of resident trees, which are in this node's store already. */
    default void wroteInPlace() {}

    /** Whether so many changes of so many bytes may stay staged. If not, they are committed early. */
    boolean hasRoom(int count, long bytes);

    /** Has {@code writes} run, among which are pages of a tree or their tombstones. */
    default void withPages(Runnable writes) {
        writes.run();
    }

    /** Hands the turn to the log. Returns the position that must be durable before its replies are sent, or 0. */
    long endTurn();
}
