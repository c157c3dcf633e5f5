package io.ringtail.cluster.membership;

import io.ringtail.cluster.topology.Member;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/** The empty nodes that have lately asked this member to let them in, for operators. Guarded by itself. */
final class WaitingNodes {
    /** A node asks the members in turn, and waits some seconds for each. */
    private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private record Request(Member member, long atNanos) {}

    /** By id, the oldest first. At most {@value PendingJoins#MAX_PENDING}. */
    private final SequencedMap<Long, Request> requests = new LinkedHashMap<>();

    synchronized void asked(Member member, long nowNanos) {
        requests.values().removeIf(request -> request.member.isNamesakeOf(member));
        requests.putLast(member.id(), new Request(member, nowNanos));
        if (requests.size() > PendingJoins.MAX_PENDING) {
            requests.pollFirstEntry();
        }
    }

    synchronized List<Member> all(long nowNanos) {
        requests.values().removeIf(request -> nowNanos - request.atNanos > KEPT_NANOS);
        return requests.values().stream().map(Request::member).toList();
    }
}
