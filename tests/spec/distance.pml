/*
 * One entry in several data centers: delegates, retraction, an election, and the loss of a data center.
 * tests/spec/check runs it. leaders.pml has what entries, stamps and reads do to each other.
 *
 * Six replicas stand in DATACENTERS equal data centers, and replica 0 leads. Sets of replicas are bits of a byte. Each
 * step is the arrival of a message, and no step has to happen.
 *
 * The entry is "due" once a store has it, because a client may then see it. The model asserts:
 *   1. An entry that is due is held or stored by a replica of every quorum, also after a loss.
 *   2. An entry that is void, because it was taken back or a new leader has not found it, never becomes due.
 */

#define REPLICAS 6
#define MAJORITY 4
#define EACH (REPLICAS / DATACENTERS)

#define bit(i) (1 << (i))
#define has(set, i) (((set) >> (i)) & 1)
#define count(set) (has(set, 0) + has(set, 1) + has(set, 2) + has(set, 3) + has(set, 4) + has(set, 5))
#define datacenter(d) ((bit(EACH) - 1) << (EACH * (d)))
#define anyFollower(step) :: step(1) :: step(2) :: step(3) :: step(4) :: step(5)
#define anyReplica(step) :: step(0) anyFollower(step)

#define NOT_SENT 7

byte alive = 63, quorum = MAJORITY;
byte held = 1, stored, promised;
byte established; /* the replicas which know that a new leader has made the entry void */
byte accepted = 1; /* the holders that have confirmed the entry's reads; the others doubt them */
byte lacking = NOT_SENT; /* what the leader has told the delegates */
bool isDirect; /* the leader sends to all replicas itself, so only it can find the entry committed */
bool isRetracting, isVoid, isDue, isAdopted, hasLost, isEqualized;

inline check() {
    assert(!(isDue && isVoid));
    assert(!isDue || count(alive & ~(held | stored)) < quorum)
}

/* A replica in the epoch of a loss takes no message of the epoch before. The lost ones may go on. */
#define hearsLeader(r) (!hasLost || !has(alive, r))
#define isSent(r) (r < EACH || lacking != NOT_SENT || isDirect)

inline accept(r) {
    atomic {
        isSent(r) && hearsLeader(r) && !has(held | stored | promised, r) && !isRetracting;
        held = held | bit(r);
        if :: accepted = accepted | bit(r) :: RETRACTIONS > 0 fi
    }
}

#define delegateCommits(d) (d > 0 && count(accepted & datacenter(d)) + DELEGATE_COMMITS_EARLY >= lacking)

inline store(r) {
    d_step {
        has(held & ~stored, r) && hearsLeader(r) && !(isDirect && isRetracting) &&
                (count(accepted) >= MAJORITY || delegateCommits(r / EACH));
        stored = stored | bit(r); isDue = true;
        if :: count(stored) >= MAJORITY -> held = held & ~stored :: else fi;
        check()
    }
}

/* A replica that has promised a later term has told its candidate of the entry. */
inline retract(r) {
    d_step { isRetracting && has(held, r) && (!has(promised, r) || TOLD_ENTRY_RETRACTED); held = held & ~bit(r) }
}

inline promise(r) {
    d_step {
        ELECTIONS > 0 && has(alive & ~promised, r) && count(promised & alive) < quorum;
        promised = promised | bit(r);
        isAdopted = isAdopted || has(stored, r) || (has(held, r) && !(r == 0 && isRetracting))
    }
}

/* A new leader brings the entry to a quorum, or else makes it void. */
#define isElected (count(promised & alive) >= quorum)

inline lose(d) {
    d_step {
        LOSSES > 0 && !hasLost;
        hasLost = true; alive = alive & ~datacenter(d);
        quorum = count(alive) / 2 + 1;
        if :: !SURVIVORS_COUNT_MAJORITY && quorum < REPLICAS / 2 -> quorum = REPLICAS / 2 :: else fi;
        check()
    }
}

active proctype Steps() {
    do
    anyFollower(accept) anyReplica(store) anyFollower(retract) anyReplica(promise)
    /* The leader waits for some of its near followers. Later acceptances only add to them. */
    :: d_step { lacking == NOT_SENT && !isDirect; lacking = MAJORITY - count(accepted) }
    :: d_step { RETRACTIONS > 0 && lacking == NOT_SENT && !isDirect; isDirect = true }
    /* With delegates the leader takes the entry back only when it has all answers, and they are no majority. */
    :: d_step {
        RETRACTIONS > 0 && !isRetracting && (isDirect || count(accepted) < MAJORITY) && stored == 0;
        isRetracting = true
    }
    :: d_step { isRetracting && held == 1 && !has(promised, 0); held = 0; isVoid = true; check() }
    :: d_step {
        isElected && isAdopted && (established & promised & alive) == 0;
        stored = stored | promised & alive; isDue = true; check()
    }
    :: d_step { isElected && !isAdopted; isVoid = true; established = promised & alive; check() }
    :: lose(0)
    :: lose(1)
    /* The hand-over after a loss. An entry that is still open needs an election first. */
    :: d_step {
        hasLost && !isEqualized && ((held & alive) == 0 || isVoid || (isElected && (promised & alive & ~stored) == 0));
        if :: (stored & alive) != 0 && !SURVIVORS_NOT_EQUALIZED -> stored = stored | alive :: else fi;
        isEqualized = true; quorum = count(alive) / 2 + 1;
        promised = promised | alive; isAdopted = (stored & alive) != 0;
        check()
    }
    od
}
