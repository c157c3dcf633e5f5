package io.ringtail.cluster.strict;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.Fetcher;
import io.ringtail.cluster.fetch.JobFindings.Finding;
import io.ringtail.cluster.fetch.LockGrant;
import io.ringtail.cluster.fetch.LockGrants;
import io.ringtail.cluster.fetch.Peers;
import io.ringtail.cluster.fetch.PendingOperations;
import io.ringtail.cluster.fetch.RunContext;
import io.ringtail.cluster.fetch.SlotOwners;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.route.Places;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.Shard;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.view.KeyGuard;
import io.ringtail.cluster.view.Pause;
import io.ringtail.cluster.view.Reroute;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.ValuePart;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Gets a command the lock of every slot that it touches, each from the slot's leader or primary. One for each
 * event loop; confined to it.
 *
 * <p>A command first tries all lenders at once, and it only tries a lock that it comes upon on its way. If that fails,
 * it lets go of all and starts again. Then it waits, lender by lender in the order of their ids, and slot by slot. So
 * there is no deadlock.
 *
 * <p>A command with few records reads them while it first asks for the locks. It reads them again if a lock comes with
 * a later stamp.
 */
public final class BorrowedLocks implements KeyGuard {

    private final RunContext context;
    private final Fetcher fetcher;
    private final SlotOwners owners;
    private final Peers peers;
    private final LocalShards local;

    public BorrowedLocks(RunContext context, Peers peers, Fetcher fetcher, SlotOwners owners) {
        this.fetcher = fetcher;
        this.owners = owners;
        this.context = context;
        this.peers = peers;
        this.local = peers.local();
    }

    /**
     * {@link Fetcher#fetch} under the locks of all keys. There is always something to wait for.
     *
     * @param ahead the keys of each job that may follow a led command in its group
     */
    public void fetch(ClientState client, Key[] keys, int count, List<List<Key>> ahead, Runnable resume) {
        List<Key> own = Arrays.asList(keys).subList(0, count);
        // Records for followers have to be whole.
        if (ahead.isEmpty() || client.fetched.wanted() != ValuePart.ALL) {
            lock(client, own, true, fetcher.fetchLater(client, keys, count, resume));
            return;
        }
        FollowerLoan loan = new FollowerLoan(peers, owners, client, own, ahead);
        Runnable read = fetcher.fetchLater(client, keys, count, () -> {
            client.fetched.dropUnreadAhead();
            resume.run();
        });
        lock(client, own, true, () -> loan.borrow(read));
    }

    private LockGrant.Request request(boolean isLed, Key key) {
        return LockGrant.Request.of(key.slot(), local.shards().of(key), isLed);
    }

    /** Whether the command has the lock of a key. If not, the lock is noted as missing. */
    public boolean covers(Key key) {
        ClientState client = context.client();
        boolean isLed = client.isLed() || peers.isLed(key, client.writeLevel());
        LockGrant.Request request = request(isLed, key);
        if (client.locks.holds(request)) {
            return true;
        }
        Key kept = new Key().set(key.database(), key.userKey());
        client.findings().scripts().cameUpon(request, kept);
        if (!client.isLocked() || isLed != client.isLed()) {
            throw Reroute.LOCK.restart();
        }
        client.locks.borrow().toTry.add(kept);
        return false;
    }

    @Override
    public void reads(Key key) {
        if (!covers(key)) {
            throw Reroute.FETCH.restart();
        }
        // The client's earlier commands on a key that is not declared must not be overtaken either.
        PendingOperations pending = context.client().pending;
        if (pending.hasWrite(key) || pending.hasRead(key)) {
            throw Pause.LATER.restart();
        }
    }

    @Override
    public void writes(@Nullable Key key) {
        if (key != null) {
            reads(key);
        } else if (!context.client().clears()) {
            throw new QuorumException("ERR a script of a cluster cannot clear a database");
        }
    }

    /** Tries the locks that the last run has missed; false when it has missed none. */
    public boolean tryMissing(ClientState client) {
        LockGrants held = client.locks.borrowed();
        if (held == null || held.toTry.isEmpty()) {
            return false;
        }
        lock(client, held.toTry, false, client.fetched::resume);
        held.toTry.clear();
        return true;
    }

    /** Takes the locks of keys. {@code then} runs later, also if one is refused. */
    private void lock(ClientState client, List<Key> keys, boolean isFirst, Runnable then) {
        LockGrants held = client.locks.borrow();
        Map<Long, List<LockGrant.Request>> byLender = lenders(client, keys, isFirst && client.clears());
        if (byLender.containsKey(Places.NOBODY)) {
            client.locks.refused();
            held.await();
            peers.loop().execute(() -> told(client, held, then));
        } else if (isFirst
                && (client.findings().has(Finding.AWAITS_LOCKS) || client.clears() || byLender.size() == 1)) {
            waitInTurn(client, held, byLender.entrySet().iterator(), then);
        } else {
            byLender.forEach((lender, requests) -> borrow(client, held, lender, requests, false, then));
        }
    }

    private Map<Long, List<LockGrant.Request>> lenders(ClientState client, List<Key> keys, boolean allSlots) {
        Map<Long, List<LockGrant.Request>> byLender = new TreeMap<>();
        Set<LockGrant.Request> requested = new HashSet<>();
        for (Key key : keys) {
            LockGrant.Request request = request(client.isLed(), key);
            if (requested.add(request)) {
                long lender = owners.place(client, key);
                requestsTo(byLender, lender).add(request);
                long former = client.isLed() ? Places.NOBODY : owners.formerPrimary(client, key);
                if (former != Places.NOBODY && former != lender) {
                    requestsTo(byLender, former).add(request);
                }
            }
        }
        if (allSlots) {
            Shards shards = local.shards();
            for (Shard shard : shards.allStrict()) {
                List<LockGrant.Request> requests = requestsTo(byLender, owners.leader(client, shard));
                for (int i = 0; i < shards.slotsEach(); i++) {
                    requests.add(new LockGrant.Request(shards.firstSlot(shard) + i, shard));
                }
            }
            // The answers bring the clocks of members that lead nothing, and may have written past the leaders.
            context.ring().topology().members().stream()
                    .filter(member -> peers.leaders().at.reaches(member.id()))
                    .forEach(member -> requestsTo(byLender, member.id()));
        }
        byLender.values().forEach(requests -> requests.sort(Comparator.comparingInt(LockGrant.Request::slot)));
        return byLender;
    }

    private List<LockGrant.Request> requestsTo(Map<Long, List<LockGrant.Request>> byLender, long lender) {
        return byLender.computeIfAbsent(lender == 0 ? peers.selfId() : lender, _ -> new ArrayList<>());
    }

    private void waitInTurn(
            ClientState client,
            LockGrants held,
            Iterator<Map.Entry<Long, List<LockGrant.Request>>> rest,
            Runnable then) {
        if (!rest.hasNext() || client.locks.isLacking()) {
            then.run();
        } else {
            Map.Entry<Long, List<LockGrant.Request>> next = rest.next();
            borrow(client, held, next.getKey(), next.getValue(), true, () -> waitInTurn(client, held, rest, then));
        }
    }

    private void borrow(
            ClientState client,
            LockGrants held,
            long lender,
            List<LockGrant.Request> requests,
            boolean waits,
            Runnable then) {
        int index = held.asked.size();
        held.await();
        client.note(lender, "borrow locks", waits ? "waits for them" : "if they are free");
        held.asked.add(peers.requests().borrow(lender, requests, waits, isGranted -> {
            if (client.locks.borrowed() == held) {
                if (isGranted) {
                    held.add(requests, held.asked.get(index));
                } else {
                    client.locks.refused();
                }
                told(client, held, then);
            }
        }));
    }

    private void told(ClientState client, LockGrants held, Runnable then) {
        if (client.locks.borrowed() == held && held.answered()) {
            peers.quorums().beginTurn();
            then.run();
        }
    }
}
