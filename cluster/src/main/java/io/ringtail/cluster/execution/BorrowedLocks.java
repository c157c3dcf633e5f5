package io.ringtail.cluster.execution;

import io.ringtail.cluster.leader.Leadership;
import io.ringtail.cluster.leader.Shard;
import io.ringtail.cluster.leader.Shards;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.route.Places;
import io.ringtail.cluster.view.KeyGuard;
import io.ringtail.cluster.view.Restart;
import io.ringtail.engine.record.Key;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Gets a command the lock of every slot that it touches, each from the slot's leader or primary. Belongs to a
 * {@link Fetcher}; confined to its loop.
 *
 * <p>A command first tries all lenders at once, and it only tries a lock that it comes upon on its way. If that fails,
 * it lets go of all and starts again. Then it waits, lender by lender in the order of their ids, and slot by slot. So
 * there is no deadlock.
 */
final class BorrowedLocks implements KeyGuard {

    /** The locks of one attempt, beside {@link Fetched#lockedSlot}. */
    static final class Held {
        final BitSet slots = new BitSet();
        final Set<Loan.Wish> granted = new HashSet<>();
        final Map<Shard, Long> terms = new LinkedHashMap<>();
        final List<Loan> loans = new ArrayList<>();
        private final List<Key> toTry = new ArrayList<>();
        private int awaited;

        void end(boolean isSettled) {
            loans.forEach(loan -> loan.end(isSettled));
        }
    }

    private final Execution execution;
    private final Peers peers;
    private final Leadership leadership;

    BorrowedLocks(Execution execution, Peers peers) {
        this.execution = execution;
        this.peers = peers;
        this.leadership = peers.leaders().node;
    }

    private Loan.Wish wish(boolean isLed, Key key) {
        return new Loan.Wish(key.slot(), isLed ? leadership.shards().of(key) : null);
    }

    /** Whether the command has the lock of a key. If not, the lock is noted as missing. */
    boolean covers(Key key) {
        ClientState client = execution.client;
        Fetched of = client.fetched;
        boolean isLed = client.placement.isLed() || execution.isLed(key);
        Loan.Wish wish = wish(isLed, key);
        if ((of.lockedSlot == wish.slot() && of.shard == wish.shard())
                || (of.borrowed != null && of.borrowed.granted.contains(wish))) {
            return true;
        }
        Key kept = new Key().set(key.database(), key.userKey());
        client.findings().scripts().cameUpon(wish, kept);
        if (!of.isLocked() || isLed != client.placement.isLed()) {
            throw Restart.Reason.LOCK.restart();
        }
        held(of).toTry.add(kept);
        return false;
    }

    @Override
    public void reads(Key key) {
        if (!covers(key)) {
            throw Restart.Reason.FETCH.restart();
        }
        // The client's earlier commands on a key that is not declared must not be overtaken either.
        Unsettled unsettled = execution.client.unsettled;
        if (unsettled.hasWrite(key) || unsettled.hasRead(key)) {
            throw Restart.Reason.LATER.restart();
        }
    }

    @Override
    public void writes(@Nullable Key key) {
        if (key != null) {
            reads(key);
        } else if (!execution.client.placement.clears()) {
            throw new QuorumException("ERR a script of a cluster cannot clear a database");
        }
    }

    private static Held held(Fetched of) {
        if (of.borrowed == null) {
            of.borrowed = new Held();
        }
        return of.borrowed;
    }

    /** Tries the locks that the last attempt has missed; false when it has missed none. */
    boolean tryMissing(ClientState client) {
        Held held = client.fetched.borrowed;
        if (held == null || held.toTry.isEmpty()) {
            return false;
        }
        lock(client, held.toTry, false, client.fetched.resume);
        held.toTry.clear();
        return true;
    }

    /** Takes the locks of keys. {@code then} runs later, also if the command {@link Fetched#lacksLocks}. */
    void lock(ClientState client, List<Key> keys, boolean isFirst, Runnable then) {
        Held held = held(client.fetched);
        Map<Long, List<Loan.Wish>> byLender = lenders(client, keys, isFirst && client.placement.clears());
        if (byLender.containsKey(Places.NOBODY)) {
            client.fetched.lacksLocks = true;
            held.awaited++;
            peers.loop().execute(() -> told(client, held, then));
        } else if (isFirst
                && (client.findings().has(Need.AWAITED_LOCKS) || client.placement.clears() || byLender.size() == 1)) {
            waitInTurn(client, held, byLender.entrySet().iterator(), then);
        } else {
            byLender.forEach((lender, wishes) -> borrow(client, held, lender, wishes, false, then));
        }
    }

    private Map<Long, List<Loan.Wish>> lenders(ClientState client, List<Key> keys, boolean allSlots) {
        Map<Long, List<Loan.Wish>> byLender = new TreeMap<>();
        Set<Loan.Wish> wished = new HashSet<>();
        Forwarder forwarder = execution.forwarder();
        for (Key key : keys) {
            Loan.Wish wish = wish(client.placement.isLed(), key);
            if (wished.add(wish)) {
                wishesOf(byLender, forwarder.place(client, key)).add(wish);
            }
        }
        if (allSlots) {
            Shards shards = leadership.shards();
            for (Shard shard : shards.allStrict()) {
                List<Loan.Wish> wishes = wishesOf(byLender, new ClientPlaces(peers, client).leader(shard));
                for (int i = 0; i < shards.slotsEach(); i++) {
                    wishes.add(new Loan.Wish(shards.firstSlot(shard) + i, shard));
                }
            }
            // The answers bring the clocks of members that lead nothing, and may have written past the leaders.
            execution.ring().topology().members().stream()
                    .filter(member -> peers.leaders().reaches(member.id()))
                    .forEach(member -> wishesOf(byLender, member.id()));
        }
        byLender.values().forEach(wishes -> wishes.sort(Comparator.comparingInt(Loan.Wish::slot)));
        return byLender;
    }

    private List<Loan.Wish> wishesOf(Map<Long, List<Loan.Wish>> byLender, long lender) {
        return byLender.computeIfAbsent(lender == 0 ? peers.selfId() : lender, _ -> new ArrayList<>());
    }

    private void waitInTurn(
            ClientState client, Held held, Iterator<Map.Entry<Long, List<Loan.Wish>>> rest, Runnable then) {
        if (!rest.hasNext() || client.fetched.lacksLocks) {
            then.run();
        } else {
            Map.Entry<Long, List<Loan.Wish>> next = rest.next();
            borrow(client, held, next.getKey(), next.getValue(), true, () -> waitInTurn(client, held, rest, then));
        }
    }

    private void borrow(
            ClientState client, Held held, long lender, List<Loan.Wish> wishes, boolean waits, Runnable then) {
        int index = held.loans.size();
        held.awaited++;
        client.note(lender, "borrow locks", waits ? "waits for them" : "if they are free");
        held.loans.add(peers.forwarding().borrow(lender, wishes, waits, isGranted -> {
            if (client.fetched.borrowed == held) {
                client.fetched.lacksLocks |= !isGranted;
                for (int i = 0; i < wishes.size() && isGranted; i++) {
                    Loan.Wish wish = wishes.get(i);
                    held.slots.set(wish.slot());
                    held.granted.add(wish);
                    if (wish.shard() != null) {
                        held.terms.merge(wish.shard(), held.loans.get(index).term(i), Math::min);
                    }
                }
                told(client, held, then);
            }
        }));
    }

    private void told(ClientState client, Held held, Runnable then) {
        if (client.fetched.borrowed == held && --held.awaited == 0) {
            peers.quorums().beginTurn();
            then.run();
        }
    }

    /** Lets go once the writes have their quorums: the next holder may be on another node. */
    static void release(Fetched of, @Nullable WriteGroup writes) {
        Held held = of.borrowed;
        of.borrowed = null;
        if (held != null && writes != null && !writes.isDone()) {
            writes.whenDone(() -> held.end(true));
        } else if (held != null) {
            held.end(true);
        }
    }
}
