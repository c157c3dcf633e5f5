package io.ringtail.server.session;

import java.nio.charset.StandardCharsets;

/** Describes a client as {@code CLIENT LIST} and {@code ACL LOG} do. Stateless. */
public final class ClientLine {
    private ClientLine() {}

    public static String of(Session session) {
        long now = System.currentTimeMillis();
        var transaction = session.transaction();
        var connection = session.connection();
        long multiBytes = transaction == null ? 0 : transaction.bytes();
        int capacity = connection.queryCapacityBytes();
        int queried = connection.queryBytes();
        long output = connection.outputBytes();
        return "id=" + session.id() + " addr=" + session.peer() + " laddr=" + session.local() + " fd=" + session.id()
                + " name=" + session.name() + " age=" + (now - session.createdMillis()) / 1000 + " idle="
                + Math.max(0, now - session.activeMillis()) / 1000
                + " flags=" + flags(session) + " capa=" + capabilities(session) + " db="
                + session.database() + " sub=" + session.subscriptionCount(Topic.Kind.CHANNEL)
                + " psub=" + session.subscriptionCount(Topic.Kind.PATTERN)
                + " ssub=" + session.subscriptionCount(Topic.Kind.SHARD_CHANNEL)
                + " multi="
                + (transaction == null ? -1 : transaction.queue().size()) + " watch=" + session.watched().size()
                + " qbuf=" + queried + " qbuf-free="
                + Math.max(0, capacity - queried) + " argv-mem=0 multi-mem=" + multiBytes
                + " rbs=0 rbp=0 obl=0 oll=0 omem="
                + output + " tot-mem=" + (capacity + output + multiBytes) + " events=r cmd=" + session.lastCommand()
                + " user=" + new String(Topic.bytes(session.userName()), StandardCharsets.UTF_8)
                + " redir=" + redirect(session)
                + " resp=" + session.protocolVersion() + " lib-name=" + session.libraryName()
                + " lib-ver=" + session.libraryVersion();
    }

    /** Letters for {@code CLIENT LIST}. */
    public static String flags(Session session) {
        String flags = (session.isMonitor() ? "O" : "")
                + (session.isFollower() ? "S" : "") + (session.isSubscribed() ? "P" : "")
                + (session.transaction() != null ? "x" : "")
                + (session.isPostponed() || session.isBlocked() ? "b" : "")
                + trackingFlags(session)
                + (session.isClosing() ? "c" : "")
                + (session.connection().isUnixSocket() ? "U" : "")
                + (session.noEvict() ? "e" : "")
                + (session.noTouch() ? "T" : "");
        return flags.isEmpty() ? "N" : flags;
    }

    public static String capabilities(Session session) {
        return session.followsRedirects() ? "r" : "";
    }

    private static String trackingFlags(Session client) {
        Tracker tracker = client.tracker();
        return tracker == null
                ? ""
                : "t" + (tracker.isRedirectBroken ? "R" : "") + (tracker.mode == Tracker.Mode.BCAST ? "B" : "");
    }

    public static long redirect(Session client) {
        Tracker tracker = client.tracker();
        return tracker == null ? -1 : tracker.redirect;
    }
}
