/*
 * One key as its cluster grows old: deletion, expiry, settlement, purge, and replicas that leave and return.
 * tests/spec/check runs it.
 *
 * This model builds on leaders.pml. A commit, an election, a comparison and a move are one step each here, which leaves
 * room for several lives of the key. A commit reaches a majority at once, and the third replica late or never.
 *
 * The key is a set. A write adds an element of its own, deletes the key, or lets it expire. Write n is bit n, and a time
 * is the set of all writes up to then. There are at most four writes.
 *
 * The model asserts that each command and each possible read sees just what one Redis would hold.
 */

#define NOBODY 3
#define ALL 7

#define bit(i) (1 << (i))
#define has(set, i) (((set) & bit(i)) != 0)
#define within(set, other) (((set) & ~(other)) == 0)
#define anyReplica(step) :: step(0) :: step(1) :: step(2)
#define anyPair(step) :: step(0, 1) :: step(0, 2) :: step(1, 0) :: step(1, 2) :: step(2, 0) :: step(2, 1)
#define earliest(time) (at[0].time & at[1].time & at[2].time)

typedef Replica {
    byte record;            /* the low half has its writes, the high half those that they supersede; "|" merges */
    byte base = STAMPS;     /* the stamp; 0 if the replica is out of sync */
    byte count;
    byte compared;          /* the replicas that it has been compared with since the last closing */
    byte whole;
    byte announced;         /* the whole time that it has told the others since the last move */
    byte horizon;           /* it knows that all were whole through this time, and has noted that on its disk */
    byte settled;
    byte keptBase, keptCount;   /* the stamp of the node that is away, while another node has its place */
}

Replica at[3];
byte now, additions, truth;
byte closed, closings;
byte leader, bases = 1, elections;
bool issues = STAMPS, trusts = STAMPS;
byte away, trips;

/* The last entry, on its way to the third replica. */
byte lateTo = NOBODY, lateRecord, lateBase, lateCount;

hidden byte i, made, ours, theirs;

/* ---- records */

#define writesOf(record) ((record) & 15)
#define superseding(writes) ((writes) << 4)
#define standing(record) (writesOf(record) & ~((record) >> 4))

/* An expiry supersedes nothing. If it meets a later addition that has not seen it, "never ends" wins for all elements. */
#define isLive(record) ((standing(record) & additions) > (standing(record) & ~additions))
#define shown(record) (isLive(record) -> standing(record) & additions : 0)
#define isDeadSince(record, time) (!isLive(record) && within(writesOf(record), time))

/* A replica takes a settled record for missing, even before it has purged that record. */
#define told(r) (isDeadSince(at[r].record, at[r].settled) -> 0 : at[r].record)

/* ---- stamps and leaders */

#define confirms(q, r) (at[r].base != 0 && at[q].base == at[r].base && at[q].count <= at[r].count)
#define loseStamp(r) at[r].base = 0; at[r].count = 0
#define endTerm(next) leader = next; issues = false; trusts = false

inline elect(r) {
    d_step {
        leader == NOBODY || leader != r && elections < ELECTIONS;
        elections = elections + (leader != NOBODY); endTerm(r)
    }
}

inline trust(r, q) { d_step { leader == r && !trusts && confirms(q, r); trusts = true; issues = true } }

inline comeIntoSync(r, q) {
    d_step {
        leader == r && at[r].base != 0 && at[q].base != at[r].base && told(q) == told(r);
        at[q].base = at[r].base; at[q].count = at[r].count
    }
}

/* ---- writes */

#define ADD 0
#define DELETE 1
#define EXPIRE 2
#define forgetLate lateTo = NOBODY; lateRecord = 0; lateBase = 0; lateCount = 0

inline store(r) {
    at[r].record = at[r].record | lateRecord;
    if
    :: at[r].base != lateBase || at[r].count + 1 < lateCount -> loseStamp(r)
    :: at[r].base == lateBase && at[r].count + 1 == lateCount -> at[r].count = lateCount
    :: else
    fi
}

/* Leader r and replica q commit a command. The command runs at the leader, or at a node that has borrowed the lock. */
inline write(r, q, writer, kind) {
    d_step {
        leader == r && !has(now, WRITES - 1) && (kind != EXPIRE || truth != 0);
        if
        :: STAMPS && (!issues || at[r].base == 0) ->
            bases++; at[r].base = bases; at[r].count = 0; issues = true; trusts = false
        :: else
        fi;
        made = told(r);
        if :: !trusts || writer != r -> made = made | told(q) :: else fi;
        assert(shown(made) == truth);

        /* A new life begins with a floor, which hides all that some replica may have forgotten. */
        if
        :: isDeadSince(made, at[writer].horizon) && !LIFE_WITHOUT_FLOOR -> made = superseding(at[writer].horizon)
        :: else
        fi;
        if :: kind == DELETE || truth == 0 -> made = made | superseding(writesOf(made)) :: else fi;
        if :: kind == ADD -> additions = additions | (now + 1); truth = truth | (now + 1) :: else -> truth = 0 fi;
        lateTo = 3 - r - q; lateRecord = made | (now + 1); lateBase = at[r].base; lateCount = at[r].count + STAMPS;
        now = 2 * now + 1;
        store(r); store(q); skip
    }
}
#define anyWrite(r, q) write(r, q, r, ADD) :: write(r, q, 3 - r - q, ADD) :: write(r, q, r, DELETE) :: write(r, q, r, EXPIRE)

inline arriveLate() { d_step { lateTo != NOBODY; store(lateTo); forgetLate } }

/* ---- settlement */

/* All members have closed a time, so no entry or hint of that time is on its way. */
inline closeTime() {
    d_step {
        closings < CLOSINGS && closed != now;
        for (i : 0 .. 2) { at[i].compared = 0 }
        closings++; closed = now; forgetLate
    }
}

/* A replica refuses the writes that it lacks of a time through which it is whole. */
inline takeCopy(r, copy) {
    made = (within(writesOf(copy), at[r].whole) -> 0 : copy & ~at[r].whole);
    if :: !within(made, at[r].record) -> at[r].record = at[r].record | made; loseStamp(r) :: else fi
}

/* Replica r runs anti-entropy with replica q. */
inline compare(r, q) {
    d_step {
        ours = told(r); theirs = told(q);
        takeCopy(r, theirs); takeCopy(q, ours);
        if :: GOSSIP && at[r].announced != closed -> at[r].compared = at[r].compared | bit(r) | bit(q) :: else fi;
        if :: at[r].compared == ALL -> at[r].whole = closed; at[r].announced = closed; at[r].compared = 0 :: else fi
    }
}

inline noteHorizon(r) { d_step { at[r].horizon < earliest(announced); at[r].horizon = earliest(announced) } }

/* Any member may write the key again. So no replica forgets a record before all know a horizon that hides it. */
#define settles(r) (earliest(announced) & (SETTLED_BEFORE_HORIZON -> at[r].horizon : earliest(horizon)))
inline settle(r) { d_step { at[r].settled < settles(r); at[r].settled = settles(r) } }

/* In a scene with GOSSIP 0, equal replicas take all these steps together. That leaves room for moves. */
inline settleTogether() {
    d_step {
        !GOSSIP && told(0) == told(1) && told(1) == told(2);
        for (i : 0 .. 2) { at[i].whole = closed; at[i].horizon = closed; at[i].settled = closed }
        skip
    }
}

/* A purge leaves the stamp as it is. */
inline purge(r) {
    d_step {
        at[r].record != 0 && isDeadSince(at[r].record, (TOMBSTONE_DROPPED_BY_DATE -> closed : at[r].settled));
        at[r].record = 0
    }
}

/* ---- moves */

/*
 * Other members take the places of these replicas, and get their records. The horizon stays with the place, because all
 * members note it. The partition needs a new leader, and has to settle anew.
 */
inline handOver(places) {
    for (i : 0 .. 2) {
        if
        :: has(places, i) ->
            /* A node also loses its stamp when it drops a record, or is handed one. */
            if :: STAMP_OUTLIVES_PARTITION && at[i].record == 0 :: else -> loseStamp(i) fi;
            ours = at[i].base; theirs = at[i].count;
            at[i].record = told(i); at[i].whole = 0;
            if :: at[i].record == 0 -> at[i].base = at[i].keptBase; at[i].count = at[i].keptCount :: else -> loseStamp(i) fi;
            at[i].keptBase = ours; at[i].keptCount = theirs
        :: else
        fi;
        at[i].compared = 0; at[i].announced = 0; at[i].settled = 0
    }
    endTerm(NOBODY); forgetLate
}

/* The first leader leaves, or both its followers do. */
inline leave(places) { d_step { away == 0 && trips < TRIPS; trips++; away = places; handOver(away) } }

inline comeBack() {
    d_step {
        away != 0; handOver(away);
        for (i : 0 .. 2) { at[i].keptBase = 0; at[i].keptCount = 0 }
        away = 0
    }
}

/* ---- reads */

/* Replica r merges the answer of replica q, or only has its stamp confirmed by q. */
inline read(r, q) {
    ours = told(r); made = ours | told(q);
    assert(shown(made) == truth);
    assert(!confirms(q, r) || shown(ours) == truth)
}

active proctype Age() {
    do
    :: d_step { for (i : 0 .. 5) { read(i % 3, (i + 1 + i / 3) % 3) } skip }
    anyPair(anyWrite) :: arriveLate()
    anyReplica(elect) anyPair(trust) anyPair(comeIntoSync)
    :: closeTime() anyPair(compare) anyReplica(noteHorizon) anyReplica(settle) :: settleTogether() anyReplica(purge)
    :: leave(bit(0)) :: leave(bit(1) | bit(2)) :: comeBack()
    od
}
