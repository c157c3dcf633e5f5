package io.ringtail.cluster.execution;

import io.ringtail.cluster.collection.CollectionView;
import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.Fetcher;
import io.ringtail.cluster.fetch.KnownSynced;
import io.ringtail.cluster.fetch.LeaderLocks;
import io.ringtail.cluster.fetch.Peers;
import io.ringtail.cluster.fetch.RunContext;
import io.ringtail.cluster.fetch.SlotOwners;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.replica.ReplicaData;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.store.StoreCommit;
import io.ringtail.cluster.store.StoreReader;
import io.ringtail.cluster.store.StoreSource;
import io.ringtail.cluster.strict.BorrowedLocks;
import io.ringtail.cluster.strict.EntryCommit;
import io.ringtail.cluster.view.Claimant;
import io.ringtail.cluster.view.CriticalSection;
import io.ringtail.cluster.view.DataView;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.cluster.view.Pause;
import io.ringtail.cluster.view.Suspension;
import io.ringtail.engine.KeyListener;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Stripes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * What one thread runs commands with: the {@link DataView} of handlers, the exclusive section, and the turn. For each
 * command it chooses the {@link Backend} behind the view, by whether the node is alone.
 *
 * <p>Each event loop and each worker has one, and closes it. Confined to that thread. For a command that writes:
 *
 * <pre>begin · enter · admit · the handler · commit · exit</pre>
 */
public final class Execution implements AutoCloseable {
    /** The most keys that {@link #prefetch} takes. */
    public static final int PREFETCH_MAX = ReplicaData.PREFETCH_MAX;

    public final ReadCheck readCheck;

    /** What the running command has changed, with its savepoints. */
    public final Overlay overlay;

    private final LocalCoordinator node;
    private final CriticalSection section;
    private final StoreSession store;
    private final StoreCommit storeCommit;
    private final RunContext context;
    private final WorkAhead ahead;
    private final StoreSource storeSource;
    private final CollectionView elements;
    private final DataView view;
    /** Clients that have changed something in this turn. */
    private final List<KnownSynced> changed = new ArrayList<>();

    private final @Nullable Peers peers;
    private final Backend standalone;
    /** For the times when the node has others. */
    private final Backend shared;

    private Backend backend;

    private Execution(
            LocalCoordinator node,
            @Nullable Peers peers,
            boolean mayBlock,
            BiFunction<RunContext, Backend, Backend> sharing) {
        this.node = node;
        this.peers = peers;
        section = new CriticalSection(node.lock, node.wallClock, node.store.stoppedClocks(), mayBlock);
        store = node.store.session();
        StoreReader reader = new StoreReader(store, node.store.residents(), node.store.spills(), section);
        storeSource = new StoreSource(node.store, reader, section, node.collections.knownMembers(), node.census());
        storeCommit = new StoreCommit(node.store, store, reader, section);
        overlay = new Overlay(
                section,
                reader.residents(),
                node.store.spills(),
                node.bulkOptions(),
                node.contexts,
                storeSource,
                storeCommit);
        context =
                new RunContext(node.store, store, peers, node.clock, node.keepsSiblings, reader, storeCommit, overlay);
        readCheck = new ReadCheck(node, context);
        ahead = new WorkAhead(context, storeSource);
        KeyspaceRules rules = new KeyspaceRules(context);
        elements = new CollectionView(node.collections, overlay, new PageFetches(context), rules, rules);
        view = new DataView(overlay, node.clock, node.store.actor(), node.siblingWriter(), node.census(), elements);
        standalone = new StandaloneBackend(storeSource, storeCommit, node.claims);
        shared = sharing.apply(context, standalone);
        backend = standalone;
        node.opened(view);
    }

    /** Over a store that no other node has a part in. */
    public static Execution alone(LocalCoordinator node, boolean mayBlock) {
        return new Execution(node, null, mayBlock, (_, standalone) -> standalone);
    }

    /** For the event loop of {@code peers}. */
    public static Execution onLoop(LocalCoordinator node, Peers peers) {
        return new Execution(node, peers, false, (context, _) -> new ClusterBackend(context, peers));
    }

    /**
     * For a worker. In a cluster it commits nothing.
     *
     * @param timeoutMillis a little more than a read may take
     */
    public static Execution onWorker(LocalCoordinator node, Peers peers, long timeoutMillis) {
        return new Execution(
                node,
                peers,
                true,
                (context, _) -> new WorkerBackend(
                        new QuorumSource(context, node, peers, timeoutMillis), new BackgroundCommit(context, peers)));
    }

    /** Whose command is being run. */
    public ClientState client() {
        return context.client();
    }

    public DataView view() {
        return view;
    }

    public CollectionView elements() {
        return elements;
    }

    private ClusterBackend cluster() {
        if (shared instanceof ClusterBackend cluster) {
            return cluster;
        }
        throw new IllegalStateException("only an event loop of a cluster fetches, routes and proposes");
    }

    public Fetcher fetcher() {
        return cluster().fetcher;
    }

    public SlotOwners owners() {
        return cluster().owners;
    }

    public BorrowedLocks borrowedLocks() {
        return cluster().borrowed;
    }

    public EntryCommit entries() {
        return cluster().entries;
    }

    public CriticalSection section() {
        return section;
    }

    /** Whether this thread may wait for a disk or for other nodes. */
    public boolean mayBlock() {
        return section.mayBlock();
    }

    // ---- a command

    /**
     * Says whose command comes next.
     *
     * @return whether the data are on several nodes
     * @throws QuorumException when this node is no member of its cluster
     */
    public boolean begin(ClientState of) {
        context.runFor(of);
        of.synced().begins();
        if (peers == null) {
            return false;
        }
        shared.source().forgetExpected();
        String refusal = peers.refusal().get();
        if (refusal != null) {
            throw new QuorumException(refusal);
        }
        Ring now = peers.ringView().ring();
        if (!context.isOn(now)) {
            context.runOn(now);
            backend = now.hasOnly(peers.selfId()) ? standalone : shared;
            overlay.use(backend.source(), backend.commit());
        }
        return isDistributed();
    }

    /** What {@link #begin} has returned last. */
    public boolean isDistributed() {
        return backend != standalone;
    }

    /**
     * Enters the exclusive section, in which no other thread writes or reads the keys of some stripes.
     *
     * @return whether {@link #exit} has to be called. Not if the thread is in the section already, and not on a worker
     *     of a cluster, which waits for the event loops
     */
    public boolean enter(long stripes) {
        if (section.isHeld() || (isDistributed() && section.mayBlock())) {
            return false;
        }
        section.enter(stripes);
        return true;
    }

    /**
     * Lets the command write until {@link #exit}. A node that gives its partitions away says so before it looks, in the
     * exclusive section, whether it holds anything: so it finds what an admitted command writes.
     *
     * @param readsFirst whether the command neither fails nor needs anything new after its first change. A node alone
     *     then commits each change at once, without a copy
     */
    public void admit(boolean readsFirst) {
        if (!section.isHeld()) {
            throw new IllegalStateException("a command is to write outside of the exclusive section");
        }
        if (peers != null
                && (peers.ringView().isFrozen()
                        || !context.isOn(peers.ringView().ring()))) {
            throw Pause.LATER.restart();
        }
        overlay.admit(readsFirst, backend.guardOfWrites());
    }

    /**
     * Says whether more writes of a transaction are to come. A worker then commits nothing early, as long as the
     * changes fit into memory: one of those writes may fail the whole.
     */
    public void holdsChanges(boolean holds) {
        overlay.holdsChanges(holds && section.mayBlock());
    }

    /** Commits the staged changes as one. They are visible at once, and durable with the {@linkplain #endTurn turn}. */
    public void commit() {
        backend.commitCommand(overlay);
        overlay.bulk.resumeClock();
    }

    /** Ends a command as {@link #exit} does, but stays in the section for the next one. */
    public boolean next() {
        section.unpin();
        return endCommand();
    }

    /** Whether the thread may stay in the section for another command: the log need not be written first. */
    public boolean mayGoOn() {
        return !storeCommit.hasMuchPending();
    }

    private boolean endCommand() {
        boolean hasCommitted = overlay.end();
        if (hasCommitted && client().synced().changedHere()) {
            changed.add(client().synced());
        }
        return hasCommitted;
    }

    /** Leaves the exclusive section, and drops what is not committed. Returns whether anything was committed. */
    public boolean exit() {
        boolean hasCommitted = endCommand();
        boolean appends;
        try {
            hasCommitted |= overlay.flush();
        } finally {
            appends = storeCommit.hasMuchPending();
            if (section.exit() && section.mayBlock()) {
                storeSource.members.forgetAhead();
                storeSource.keys.forget();
                store.forgetCopied();
            }
        }
        if (appends) {
            storeCommit.appendEarly();
        }
        return hasCommitted;
    }

    /** For a command that reads without the exclusive section: waits until it cannot see half of another command. */
    public void awaitExclusive(long stripes) {
        section.reads(stripes == Stripes.ANY ? Stripes.ALL : stripes);
        readCheck.awaitWriter();
    }

    /** Follows such a command, however it has ended. */
    public void endUnlockedRead() {
        overlay.endRead();
        shared.source().forgetExpected();
        section.endReads();
    }

    /** Lets go of what is fetched and locked for a client that is gone. */
    public void abandon(ClientState gone) {
        gone.letGo();
        gone.endWait();
        shared.release(gone);
    }

    // ---- leaders

    /** Lets the jobs of another slot join a led group, if that needs no wait. See {@link LeaderLocks#moveTo}. */
    public boolean moveGroupTo(int slot) {
        return entries().endSlot(overlay) && fetcher().leaderLocks.moveTo(client(), slot);
    }

    /** Whether a disk may be full, so that writes which add data must not share their fate with other writes. */
    public boolean mayLackRoom() {
        return node.store.refusal() != null || (peers != null && peers.local().mayLackRoom());
    }

    public boolean has(Flaw flaw) {
        return peers != null && peers.local().has(flaw);
    }

    /** Before a handler runs: whether it only reads, and {@link #endReading} may restart it. */
    public void beginReading(boolean isRead) {
        backend.beginReading(isRead);
    }

    /** Restarts a read whose records may not be of one moment. */
    public void endReading() {
        backend.endReading();
    }

    // ---- scripts

    /** Says that the command runs scripts, which may touch any key. Between {@link #enter} and {@link #admit}. */
    public void guardKeys() {
        if (backend instanceof WorkerBackend) {
            throw new IllegalStateException("only an event loop of a cluster can borrow the locks of a script");
        }
        overlay.guard(backend.guardOfScripts(node.claims));
        if (client().findings().isLong()) {
            attach(client().suspend(node.claims, () -> node.stopClock(client().findings()), isDistributed()));
        }
    }

    /** Of the job that is being run. */
    public Claimant claimant() {
        return client().findings().claimant(node.claims);
    }

    /** Goes on with the changes of a suspended command, until {@link #exit} or {@link #detach}. */
    public void attach(Suspension suspension) {
        if (suspension.isDistributed() != isDistributed()) {
            throw Pause.LATER.restart();
        }
        overlay.attach(suspension);
        overlay.guard(backend.guardOfScripts(suspension));
    }

    /**
     * A script's thread has run a command, also one in the background. Threads that wait for the exclusive section go
     * first.
     */
    public void detach() {
        if (overlay.bulk.isInBackground()) {
            boolean ignored = overlay.end();
            ignored = overlay.flush();
        }
        overlay.detach();
        store.release();
        node.store.writeLock().giveWay();
    }

    /** Has a listener told of every key that changes in this node's store from now on. */
    public void listen(KeyListener listener) {
        node.store.addKeyListener(listener);
    }

    /** The node that changes the collection at a key for a client; 0 for this node. Throws if none can be reached. */
    public long primaryOf(ClientState of, Key key) {
        return shared.primaryOf(of, key);
    }

    // ---- ahead of a command

    /** Whether this node is a replica of a key and has nothing there. It is a guess: others may have more. */
    public boolean seemsToLack(Key key) {
        boolean lacks = isDistributed() && context.isReplicaOf(key) && context.reader.lacksInMemory(key);
        store.release();
        return lacks;
    }

    /** Whether what a command needs is to be prepared before it enters the section: on a worker of a node alone. */
    public boolean worksAhead() {
        return section.mayBlock() && !isDistributed();
    }

    public WorkAhead ahead() {
        return ahead;
    }

    // ---- after commands

    public Acknowledgements acknowledgements() {
        return shared.acknowledgements(client(), node.store);
    }

    /** Whether so much waits for other nodes that this loop's clients should not be read from for a while. */
    public boolean isCongested() {
        return peers != null
                && (peers.quorums().isCongested() || peers.leaders().isCongested());
    }

    /**
     * Ends the turn: hands what it has committed to the log, as one frame.
     *
     * @return the log position that must be durable before the turn's replies are sent; 0 when they may go at once
     * @throws WriteRefusedException when the log could not take it: none of the replies may be sent as they stand
     */
    public long endTurn() {
        section.endTurn();
        try {
            return overlay.commit().endTurn();
        } finally {
            for (int i = 0; i < changed.size(); i++) {
                changed.get(i).logged(storeCommit.loggedPosition());
            }
            changed.clear();
            shared.endTurn();
        }
    }

    @Override
    public void close() {
        section.close();
        store.close();
        node.closed(view);
    }
}
