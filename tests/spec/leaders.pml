/*
 * The protocol of docs/leaders.md: commit, elections, amnesia, stamps and reads. tests/spec/check runs it.
 *
 * Three replicas hold SLOTS slots, and each slot is a shard of its own. A write adds one record to each of its slots,
 * so the content of a slot is a set of writes. Sets are bits of a byte. aging.pml has deletions and moves.
 *
 * Each step of a process is the arrival of one message, or of its answer. Any process may stand still for any time,
 * or for ever. That makes a message late or lost, and it is also how the sender dies.
 *
 * A write is "due" from the first moment at which a client could learn of it. The model asserts:
 *   1. No write is lost: a command that commits has read every write that is due in its slots. A weak write takes
 *      no lock, so it is due for a command if it was due when that command took its lock.
 *   2. No read is stale: a read returns every write that was due when it began.
 *   3. Two replicas that are in sync at one stamp hold the same records.
 *
 * A scene with STAMPS 0 has no replica in sync, and one with READS 0 has no read. That leaves room for more terms.
 * With CLEARINGS 1 the weak write is a clearing: a record like any other, but replicas derive a new base from it.
 *
 * A name in capitals that is tested with "!" is a rule that can be left out. Then 1 or 2 must fail.
 */

#define REPLICAS 3
#define NOBODY 3
#define ENTRIES (WRITES + ADOPTIONS)
#define WEAK_WRITE (1 << WRITES)

#define bit(i) (1 << (i))
#define has(set, i) (((set) & bit(i)) != 0)
#define within(set, other) (((set) & ~(other)) == 0)
#define majority(set) ((set) == 3 || (set) >= 5)
#define eachSlot(s) for (s : 0 .. SLOTS - 1)
#define anyReplica(step) :: step(0) :: step(1) :: step(2)

/* What one replica has of one slot. */
typedef Slot {
    byte records;
    byte promised = 1, established = 1;
    byte amnesia;           /* the last term that had begun when it lost power; 0 if it has forgotten nothing */

    /* The stamp. Bit 0 of "counts" stands for the records at the founding of the base, bit n for its entry n. */
    byte base = STAMPS, counts = STAMPS;
    byte strays;            /* its records that have come in no entry so far */
    byte comparison;        /* the process that compares this replica with the leader; 0 if none does */

    /* As a leader. */
    byte leads;             /* the term that it serves; 0 if none */
    bool locked;
    byte issued;            /* the counts of its base that are given out; 0 if it may give out none */
    bool trusts;            /* each committed entry is among these, or was there at the founding */
}

typedef Replica {
    Slot slot[SLOTS];
    byte held;              /* the entries in its log */
    byte open;              /* those of them that are not in its store */
}

typedef Part {              /* what an entry says of one slot */
    byte term;              /* 0 if it does not touch the slot */
    byte leader = NOBODY;   /* whose lock it holds */
    byte base, count;
    byte read;              /* the records that its command has seen */
    bool whole;             /* these were exactly the records of the stamp before */
    byte concurrent;        /* the weak write, unless it was due when the command took its lock */
    byte doubters;          /* the followers that have to confirm the read, if the leader has read its own store alone */
}

typedef Entry {
    byte write;             /* 0 until it is proposed */
    Part part[SLOTS];
    byte accepted, stored;  /* sets of replicas */
    bool isResent;          /* a candidate knows that it is committed, and sends its records as ordinary writes */
}

Replica replica[REPLICAS];
Entry entry[ENTRIES];
byte terms = 1, bases = 1, writes, adoptions;
byte due[SLOTS];
bool started;
hidden byte i, j, k;       /* scratch within one step */

#define at(r, s) replica[r].slot[s]
#define touches(e, s) (entry[e].part[s].term != 0)
#define remembers(r, s) (at(r, s).amnesia == 0)
#define hasBase(r, s) (has(at(r, s).counts, 0) && at(r, s).strays == 0)
#define inSync(r, s) (hasBase(r, s) && (at(r, s).counts & (at(r, s).counts + 1)) == 0)
#define committed(e) majority(entry[e].accepted)

/* These look at the first and the last slot, so there are at most two. */
#define LAST (SLOTS - 1)
#define below(e, s, t) (touches(e, s) && entry[e].part[s].term < (t))
#define refuses(r, e) (below(e, 0, at(r, 0).promised) || below(e, LAST, at(r, LAST).promised))
#define settledAt(r, e) (below(e, 0, at(r, 0).established) || below(e, LAST, at(r, LAST).established))
#define opens(r, s, e) (e < ENTRIES && has(replica[r].open, e) && touches(e % ENTRIES, s))
#define hasOpen(r, s) (opens(r, s, 0) || opens(r, s, 1) || opens(r, s, 2) || opens(r, s, 3))

/* Replica q has nothing that a replica in sync at this stamp lacks. */
#define confirms(q, s, b, c) (hasBase(q, s) && at(q, s).base == (b) && at(q, s).counts <= (c))

#define atLeast(variable, value) variable = (variable > (value) -> variable : (value))
#define pickSlot(s) if :: s = 0 :: SLOTS > 1 -> s = LAST fi

/* ---- stamps */

#define restamp(r, s, name) \
    at(r, s).base = name; at(r, s).counts = 0; at(r, s).strays = 0; at(r, s).comparison = 0; \
    at(r, s).issued = 0; at(r, s).trusts = false

/* A leader gives a name to what it holds now. */
inline foundBase(r, s) {
    if
    :: STAMPS && (remembers(r, s) || AMNESIA_IGNORED) -> bases++; restamp(r, s, bases); at(r, s).counts = 1; at(r, s).issued = 1
    :: else
    fi
}

/* A leader derives the base even while it has lent the next count, because it does not know whether that is used. */
#if CLEARINGS > 0
#define maybeClear(r, s, some) \
    if \
    :: ((some) & ~at(r, s).records & WEAK_WRITE) != 0 -> \
        at(r, s).records = at(r, s).records | WEAK_WRITE; \
        if \
        :: inSync(r, s) -> \
            at(r, s).base = (CLEARING_KEEPS_BASE -> at(r, s).base : 128 + 8 * at(r, s).base + at(r, s).counts); \
            at(r, s).issued = at(r, s).issued & at(r, s).counts \
        :: else -> restamp(r, s, 0) \
        fi \
    :: else \
    fi;
#else
#define maybeClear(r, s, some)
#endif

/* Records that come in no entry: a weak write, a hint, a repair. */
#define merge(r, s, some) \
    maybeClear(r, s, some) \
    at(r, s).strays = at(r, s).strays | (STRAY_KEEPS_SYNC || at(r, s).base == 0 -> 0 : (some) & ~at(r, s).records); \
    at(r, s).records = at(r, s).records | (some)

#define itsPart entry[e].part[s]

inline storePart(r, s) {
    if
    :: itsPart.base == 0 -> merge(r, s, entry[e].write)
    :: else ->
        if :: itsPart.base != at(r, s).base -> restamp(r, s, itsPart.base) :: else fi;
        if
        :: itsPart.whole && (inSync(r, s) && at(r, s).counts + 1 == itsPart.count || REPLACED_OUT_OF_ORDER) ->
            at(r, s).records = itsPart.read | entry[e].write
        :: else -> at(r, s).records = at(r, s).records | entry[e].write
        fi;
        at(r, s).strays = at(r, s).strays & ~entry[e].write;
        at(r, s).counts = at(r, s).counts | (GAP_IGNORED && has(at(r, s).counts, 0) -> 2 * itsPart.count - 1 : itsPart.count)
    fi
}

inline checkStamps(s) {
    for (i : 0 .. REPLICAS - 1) {
        j = (i + 1) % REPLICAS;
        assert(FLAWED || !inSync(i, s) || !inSync(j, s) || at(i, s).base != at(j, s).base ||
                at(i, s).counts != at(j, s).counts || at(i, s).records == at(j, s).records)
    }
}

/* ---- a command that writes */

#define here(r) at(r, s)
#define isConfirmed(r) (inSync(r, s) && (confirms((r + 1) % 3, s, here(r).base, here(r).counts) \
                                      || confirms((r + 2) % 3, s, here(r).base, here(r).counts)))
#define isCurrent(r) (here(r).trusts && inSync(r, s) && (here(r).counts == here(r).issued || LOAN_KEEPS_TRUST))

/* A follower tells its leader that it has nothing more. */
inline trust(r, s) {
    d_step {
        here(r).leads != 0 && !here(r).trusts && isConfirmed(r);
        here(r).trusts = true; atLeast(here(r).issued, here(r).counts)
    }
}
#define trustAny(r) trust(r, 0) :: trust(r, LAST)

/* A borrower reads its own store if that is at the lender's stamp, and another replica has confirmed the stamp. */
#define readUnderLoan(q) \
    inSync(q, s) && at(q, s).base == at(itsPart.leader, s).base && at(q, s).counts == at(itsPart.leader, s).issued \
            && (isConfirmed(q) || LOAN_READ_UNCONFIRMED) -> \
        itsPart.read = at(q, s).records; itsPart.whole = true; itsPart.doubters = 0

/* The command may run at the leader, or borrow the lock and the stamp. */
inline lock(r) {
    atomic {
        here(r).leads != 0 && !here(r).locked;
        here(r).locked = true; itsPart.term = here(r).leads; itsPart.leader = r;
        if :: here(r).issued == 0 && inSync(r, s) && BASE_CONTINUED_UNTRUSTED -> here(r).issued = here(r).counts :: else fi;
        if :: here(r).issued != 0 && hasBase(r, s) :: else -> foundBase(r, s) fi;
        if
        :: isCurrent(r) || LEADER_READS_ALONE -> itsPart.read = here(r).records; itsPart.whole = isCurrent(r)
        :: else -> if anyReplica(readWithout) fi
        fi;
        /* Without weak writes the followers accept unasked. That allows more than the code does, in fewer states. */
        itsPart.doubters = (WEAK_WRITES > 0 && itsPart.whole && !TRUSTED_READ_UNCONFIRMED -> 7 - bit(r) : 0);
        if :: skip anyReplica(readUnderLoan) fi;
        itsPart.concurrent = WEAK_WRITE & ~due[s];
        if
        :: here(r).issued != 0 ->
            itsPart.base = here(r).base; itsPart.count = here(r).issued + 1; here(r).issued = here(r).issued | itsPart.count
        :: else
        fi
    }
}

/* Stores only grow, so a quorum read that is answered at once sees the least. */
#define answers(r, s) (remembers(r, s) || AMNESIA_IGNORED)
inline readWithout(q) {
    answers((q + 1) % 3, s) && answers((q + 2) % 3, s) -> itsPart.read = at((q + 1) % 3, s).records | at((q + 2) % 3, s).records
}

active [WRITES] proctype Write() {
    byte e, s;
    atomic { started -> e = writes; writes++; pickSlot(s); if anyReplica(lock) fi }
    if
    :: atomic { s < LAST -> s = LAST; if anyReplica(lock) fi; entry[e].write = bit(e); e = 0; s = 0 }
    :: d_step { entry[e].write = bit(e); e = 0; s = 0 }
    fi;
    false
}

/* ---- the way of an entry to the stores */

inline becomeDue(e) {
    eachSlot(i) {
        if
        :: touches(e, i) && !within(entry[e].write, due[i]) ->
            assert(within(due[i] & ~entry[e].part[i].concurrent, entry[e].part[i].read));
            due[i] = due[i] | entry[e].write
        :: else
        fi
    }
}

/* Once a majority has stored an entry, its locks are free and its holders forget it. No later moment is worse. */
inline finish() {
    eachSlot(k) {
        if
        :: (majority(entry[e].stored) || TERM_OUTLIVES_DOUBT) && entry[e].part[k].leader != NOBODY ->
            j = entry[e].part[k].leader; entry[e].part[k].leader = NOBODY;
            at(j, k).locked = at(j, k).locked && at(j, k).leads != entry[e].part[k].term;
            /* A base that was founded meanwhile may lack the entry. */
            if :: at(j, k).issued != 0 && at(j, k).base != entry[e].part[k].base && !LOAN_KEEPS_TRUST -> restamp(j, k, 0) :: else fi
        :: else
        fi
    }
    for (j : 0 .. REPLICAS - 1) {
        if
        :: !has(replica[j].open, e) && (majority(entry[e].stored) || APPLIED_ENTRY_NOT_KEPT) ->
            replica[j].held = replica[j].held & ~bit(e)
        :: else
        fi
    }
    skip    /* Spin needs a statement behind a loop that ends a step. */
}

/* A follower's acceptance counts only if it has nothing that the leader lacks. Weak writes go to the first slot. */
#define weakPart entry[e].part[0]
#define hasOnlyEntries(r) (hasBase(r, 0) && at(r, 0).base == weakPart.base)
#define doubts(r) (entry[e].write != 0 && has(weakPart.doubters, r) && !hasOnlyEntries(r) && !committed(e))

/* A follower that is merely out of sync may hold the entry all the same. */
inline holdUnconfirmed(r) {
    d_step {
        doubts(r) && !refuses(r, e) && !(has(at(r, 0).counts, 0) && at(r, 0).base == weakPart.base);
        replica[r].held = replica[r].held | bit(e);
        replica[r].open = replica[r].open | bit(e)
    }
}

/* The leader compares the slot with a follower that doubts. The read was right if that brings the leader nothing. */
inline resolveDoubt(r) {
    d_step {
        doubts(r) && weakPart.leader != NOBODY;
        j = weakPart.leader; at(j, 0).trusts = false;
        merge(j, 0, at(r, 0).records); merge(r, 0, at(j, 0).records);
        if :: hasOnlyEntries(j) -> weakPart.doubters = weakPart.doubters & ~bit(r) :: else fi
    }
}

inline accept(r) {
    d_step {
        entry[e].write != 0 && !has(entry[e].accepted, r) && (!refuses(r, e) || OLD_TERM_ACCEPTED) && !doubts(r);
        entry[e].accepted = entry[e].accepted | bit(r);
        replica[r].held = replica[r].held | bit(e);
        replica[r].open = replica[r].open | bit(e);
        if :: committed(e) || REPLY_BEFORE_ACCEPTANCE -> becomeDue(e) :: else fi;
        finish()
    }
}

inline store(r) {
    d_step {
        has(replica[r].open, e) && (committed(e) || STORED_BEFORE_COMMITTED);
        becomeDue(e);
        eachSlot(k) { if :: touches(e, k) -> storePart(r, k); checkStamps(k) :: else fi }
        entry[e].stored = entry[e].stored | bit(r);
        replica[r].open = replica[r].open & ~bit(e);
        finish()
    }
}

inline resend(r) {
    d_step {
        entry[e].isResent && !has(entry[e].stored, r);
        eachSlot(k) { merge(r, k, (touches(e, k) -> entry[e].write : 0)) }
        entry[e].stored = entry[e].stored | bit(r);
        finish()
    }
}

/* A later term has finished the entry or made it void. The replica cannot tell which, so it asks another store. */
inline dropAsking(r, q) {
    d_step {
        has(replica[r].open, e) && settledAt(r, e) && remembers(q, 0) && remembers(q, LAST);
        eachSlot(k) { merge(r, k, (DROPPED_UNFETCHED -> 0 : at(q, k).records & entry[e].write)) }
        replica[r].open = replica[r].open & ~bit(e);
        replica[r].held = replica[r].held & ~bit(e)
    }
}
#define drop(r) dropAsking(r, (r + 1) % 3) :: dropAsking(r, (r + 2) % 3)

active [ENTRIES] proctype Replicate() {
    byte e = _pid - WRITES;
    do
    anyReplica(accept) anyReplica(store) anyReplica(resend) anyReplica(drop)
#if WEAK_WRITES > 0
    anyReplica(holdUnconfirmed) anyReplica(resolveDoubt)
#endif
    od
}

#include "election.pml"

/* ---- a read */

/*
 * A read that begins later has more to return, so this one begins with its first answer. It goes on only if that
 * answer lacks a write. Then the second replica must not complete a quorum without the write, nor confirm the stamp.
 */
#define awaitsEntry(r) (hasOpen(r, s) && !READ_PASSES_ENTRY)

inline readFirst(r) {
    d_step {
        !within(due[s], at(r, s).records) && !awaitsEntry(r) && (answers(r, s) || inSync(r, s));
        first = r; missing = due[s] & ~at(r, s).records; isCounted = answers(r, s);
        if :: inSync(r, s) -> base = at(r, s).base; counts = at(r, s).counts :: else fi;
        assert(base == 0 || !STAMP_UNCONFIRMED)
    }
}

inline readSecond(r) {
    d_step {
        r != first && !awaitsEntry(r) &&
                (isCounted && answers(r, s) && !within(missing, at(r, s).records) || confirms(r, s, base, counts));
        printf("a stale read\n");
        assert(false)
    }
}

#if READS > 0
active proctype Read() {
    byte s, first, missing, base, counts;
    bool isCounted;
    atomic { started; pickSlot(s); if anyReplica(readFirst) fi }
    if anyReplica(readSecond) fi
}
#endif

/* ---- a follower comes into sync */

/* Entries go on meanwhile. The records that the leader shows lie between its counts "from" and "until". */
inline offer(r) {
    d_step {
        at(r, s).leads != 0 && remembers(r, s);
        if :: inSync(r, s) :: else -> foundBase(r, s) fi;
        leader = r; base = at(r, s).base; from = at(r, s).counts; theirs = at(r, s).records
    }
}

inline join(r) {
    d_step {
        r != leader && answers(r, s);
        if :: at(r, s).base != base -> restamp(r, s, base) :: else -> at(r, s).counts = at(r, s).counts & ~1 fi;
        at(r, s).comparison = _pid; at(r, s).strays = 0; at(r, s).issued = 0; at(r, s).trusts = false;
        follower = r; ours = at(r, s).records
    }
}

#if COMPARISONS > 0
active [COMPARISONS] proctype Compare() {
    byte s, leader, follower, base, from, until, ours, theirs;
    atomic { started; pickSlot(s); if anyReplica(offer) fi }
    if anyReplica(join) fi;
    atomic {
        merge(leader, s, (SYNC_ONE_WAY -> 0 : ours)); ours = 0;
        if
        :: inSync(leader, s) && at(leader, s).base == base -> until = at(leader, s).counts
        :: else -> goto done
        fi;
        if :: theirs = at(leader, s).records :: skip fi;
        leader = 0
    }
    d_step { merge(follower, s, theirs); theirs = 0 }
    d_step {
        at(follower, s).comparison == _pid && (within(until, at(follower, s).counts | from) || SYNC_WITHOUT_TAIL);
        at(follower, s).counts = at(follower, s).counts | (SYNC_WITHOUT_TAIL -> until : from);
        at(follower, s).comparison = 0;
        checkStamps(s)
    }
done:
    atomic { s = 0; leader = 0; follower = 0; base = 0; from = 0; until = 0; theirs = 0 }
}
#endif

/* ---- what else happens */

/* A write that goes past the leader. Reads have to return it once a majority has it. */
inline writeWeakly(r) {
    d_step {
        !has(written, r);
        merge(r, 0, WEAK_WRITE); written = written | bit(r);
        if :: majority(written) -> due[0] = due[0] | WEAK_WRITE :: else fi
    }
}

#if WEAK_WRITES > 0
active proctype WriteWeakly() {
    byte written;
    do anyReplica(writeWeakly) od
}
#endif

inline restart(r) {
    eachSlot(i) {
        at(r, i).leads = 0; at(r, i).locked = false;
        if :: !SYNC_SURVIVES_START -> restamp(r, i, 0) :: else fi;
        if :: PROMISE_NOT_LOGGED -> at(r, i).promised = 1 :: else fi
    }
}

inline kill(r) { d_step { started; restart(r); skip } }

#if KILLS > 0
active [KILLS] proctype Kill() { if anyReplica(kill) fi }
#endif

/* Only promises are synced. All else may be gone. */
inline cutPower(r) {
    d_step {
        started; restart(r); victim = r;
        replica[r].held = 0; replica[r].open = 0;
        eachSlot(i) { at(r, i).records = 0; at(r, i).established = 1; at(r, i).amnesia = terms }
    }
}

/* After an election that has begun since its start, the replica compares its data with both others. */
#if POWER_CUTS > 0
active proctype LosePower() {
    byte victim, s;
    if anyReplica(cutPower) fi;
    do
    :: atomic {
            pickSlot(s);
            if
            :: !remembers(victim, s) && (at(victim, s).established > at(victim, s).amnesia || CAUGHT_UP_UNELECTED) ->
                merge(victim, s, at((victim + 1) % 3, s).records | at((victim + 2) % 3, s).records);
                at(victim, s).amnesia = 0
            :: else
            fi;
            s = 0
        }
    od
}
#endif

/* Each slot begins in sync everywhere, and has a leader of its own. */
init {
    d_step {
        eachSlot(i) { at(i, i).leads = 1; at(i, i).trusts = STAMPS; at(i, i).issued = STAMPS }
        started = true
    }
    do anyReplica(trustAny) od
}
