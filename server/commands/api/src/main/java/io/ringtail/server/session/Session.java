package io.ringtail.server.session;

import io.ringtail.cluster.fetch.ClientState;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * One client, from accept to close. Made by the connection's handler, read and changed by commands.
 *
 * <p>Changed only on the connection's event loop, or by the worker that runs a command for it while the loop leaves it
 * alone. {@code CLIENT LIST} on another thread reads it without a lock and may see a value a moment old.
 */
public final class Session {
    /** About what a watched key takes beside its name. */
    private static final int WATCHED_KEY_BYTES = 128;

    private final long id;
    private final Connection connection;
    private final String peer;
    private final String local;
    private final long createdMillis;

    private String name = "";
    private String libraryName = "";
    private String libraryVersion = "";
    private int database;
    private boolean authenticated;
    private volatile @Nullable Principal principal;
    private int protocolVersion = 2;
    private ReplyMode replyMode = ReplyMode.ON;
    private boolean monitor;
    private boolean isFollower;
    private boolean noEvict;
    private boolean noTouch;
    private boolean followsRedirects;
    private boolean closing;
    private boolean postponed;
    private volatile boolean isBlocked;
    private long activeMillis;
    private String lastCommand = "NULL";
    private @Nullable Transaction transaction;
    private List<WatchedKey> watched = List.of();
    private long watchedBytes;
    private long awaitedBytes;
    private final ClientState state = new ClientState();
    private int loopIndex;
    private final AtomicInteger unannouncedScripts = new AtomicInteger();
    private @Nullable Subscriptions subscriptions;
    private @Nullable Tracker tracker;
    /** Null when something of it has changed. */
    private @Nullable Caller caller;

    public Session(long id, Connection connection, String peer, String local, long nowMillis) {
        this.id = id;
        this.connection = connection;
        this.peer = peer;
        this.local = local;
        this.createdMillis = nowMillis;
        this.activeMillis = nowMillis;
    }

    public long id() {
        return id;
    }

    /** What the cluster knows of this client. */
    public ClientState state() {
        return state;
    }

    /** What a job that begins now needs of this client. */
    public Caller caller() {
        if (caller == null) {
            caller = new Caller(peer, name, principal, database, protocolVersion, noTouch, () -> ClientLine.of(this));
        }
        return caller;
    }

    public Connection connection() {
        return connection;
    }

    /** The client's address, as {@code host:port}. */
    public String peer() {
        return peer;
    }

    /** The server's end of the connection, as {@code host:port}. */
    public String local() {
        return local;
    }

    public long createdMillis() {
        return createdMillis;
    }

    public String name() {
        return name;
    }

    public void name(String newName) {
        name = newName;
        caller = null;
    }

    public String libraryName() {
        return libraryName;
    }

    public void libraryName(String newName) {
        libraryName = newName;
    }

    public String libraryVersion() {
        return libraryVersion;
    }

    public void libraryVersion(String newVersion) {
        libraryVersion = newVersion;
    }

    public int database() {
        return database;
    }

    public void database(int selected) {
        database = selected;
        caller = null;
    }

    public boolean isAuthenticated() {
        return authenticated;
    }

    public void authenticated(boolean isSo) {
        authenticated = isSo;
    }

    public @Nullable Principal principal() {
        return principal;
    }

    public void principal(@Nullable Principal user) {
        principal = user;
        caller = null;
    }

    public boolean isRestricted() {
        Principal user = principal;
        return user != null && user.isRestricted();
    }

    public String userName() {
        Principal user = principal;
        return user == null ? Principal.DEFAULT_NAME : user.name();
    }

    /** 2 or 3; the handler that changes it tells the reply writer too. */
    public int protocolVersion() {
        return protocolVersion;
    }

    public void protocolVersion(int version) {
        protocolVersion = version;
        caller = null;
    }

    public ReplyMode replyMode() {
        return replyMode;
    }

    public void replyMode(ReplyMode mode) {
        replyMode = mode;
    }

    /** A command is answered while replies are not on. Returns false: its reply is not sent. */
    public boolean skipReply() {
        replyMode = switch (replyMode) {
            case SKIP_THIS -> ReplyMode.SKIP_NEXT;
            case SKIP_NEXT -> ReplyMode.ON;
            case ON, OFF -> replyMode;
        };
        return false;
    }

    public boolean isMonitor() {
        return monitor;
    }

    void monitor(boolean isSo) {
        monitor = isSo;
    }

    public boolean isFollower() {
        return isFollower;
    }

    /** From now on it gets a stream of changes, and a reply would damage that stream. */
    public void becomeFollower() {
        isFollower = true;
        replyMode = ReplyMode.OFF;
    }

    /** Which of the event loops serves it. */
    public int loopIndex() {
        return loopIndex;
    }

    public void loopIndex(int index) {
        loopIndex = index;
    }

    /** Scripts that it has loaded and that other nodes may lack. Counted down by another thread. */
    public AtomicInteger unannouncedScripts() {
        return unannouncedScripts;
    }

    public boolean isSubscribed() {
        Subscriptions known = subscriptions;
        return known != null && !known.isEmpty();
    }

    public int subscriptionCount(Topic.Kind kind) {
        Subscriptions known = subscriptions;
        return known == null ? 0 : known.count(kind);
    }

    /** Only for the thread that runs the client's command. */
    public Subscriptions subscriptions() {
        if (subscriptions == null) {
            subscriptions = new Subscriptions();
        }
        return subscriptions;
    }

    /** Null while tracking is off. */
    public @Nullable Tracker tracker() {
        return tracker;
    }

    public void tracker(@Nullable Tracker asked) {
        tracker = asked;
    }

    public boolean noEvict() {
        return noEvict;
    }

    public void noEvict(boolean isSo) {
        noEvict = isSo;
    }

    public boolean noTouch() {
        return noTouch;
    }

    public void noTouch(boolean isSo) {
        noTouch = isSo;
        caller = null;
    }

    /** Whether it has sent {@code CLIENT CAPA redirect}. */
    public boolean followsRedirects() {
        return followsRedirects;
    }

    public void announceRedirects() {
        followsRedirects = true;
    }

    /** Whether the connection is to be closed once the replies written so far are sent. */
    public boolean isClosing() {
        return closing;
    }

    public void closeAfterReplies() {
        closing = true;
    }

    /** Whether {@code CLIENT PAUSE} holds a request of this client back. */
    public boolean isPostponed() {
        return postponed;
    }

    public void postponed(boolean isSo) {
        postponed = isSo;
    }

    public long activeMillis() {
        return activeMillis;
    }

    public String lastCommand() {
        return lastCommand;
    }

    /** Notes a command's start. */
    public void began(String command) {
        lastCommand = command;
    }

    public void activeAt(long nowMillis) {
        activeMillis = nowMillis;
    }

    public @Nullable Transaction transaction() {
        return transaction;
    }

    /** Of the commands that are queued. */
    public long transactionBytes() {
        Transaction open = transaction;
        return open == null ? 0 : open.bytes();
    }

    /** Of all that the client's commands have left here: a transaction, watched and awaited keys, and names. */
    public long keptBytes() {
        long names = (long) name.length() + libraryName.length() + libraryVersion.length();
        return transactionBytes() + watchedBytes + awaitedBytes + names;
    }

    /** Says what the client's places in the lines of keys take, until it is no longer {@link #blocked}. */
    public void awaits(long bytes) {
        awaitedBytes = bytes;
    }

    public void beginTransaction() {
        transaction = new Transaction();
    }

    /** Forgets the transaction and the watched keys. */
    public void endTransaction() {
        transaction = null;
        unwatch();
    }

    public List<WatchedKey> watched() {
        return watched;
    }

    /** Adds to the watched keys. */
    public void watch(WatchedKey key) {
        if (watched.isEmpty()) {
            watched = new ArrayList<>();
        }
        watched.add(key);
        watchedBytes += WATCHED_KEY_BYTES + key.key().length;
    }

    public void unwatch() {
        watchedBytes = 0;
        watched = List.of();
    }

    /** Whether it waits for elements. Asked by any thread. */
    public boolean isBlocked() {
        return isBlocked;
    }

    public void blocked(boolean waits) {
        isBlocked = waits;
        awaitedBytes = waits ? awaitedBytes : 0;
    }
}
