/* An election. This file is a part of leaders.pml, and uses its state. */

/*
 * Without stamps and restarts it does not matter who leads, and the replicas differ only in their numbers. Then each
 * term has a leader of its own, and the first two voters of the first election are called 0 and 1.
 */
#define ALIKE (!STAMPS && KILLS + POWER_CUTS == 0)

/* A voter tells its entries and the last term that it knows to be established. */
inline promise(r) {
    d_step {
        !has(voters, r) && answers(r, s) && at(r, s).promised < term &&
                (!ALIKE || term > 2 || s != own || r == (voters == 0 -> 0 : 1));
        at(r, s).promised = term;
        voters = voters | bit(r);
        atLeast(established[s], at(r, s).established);
        for (i : 0 .. ENTRIES - 1) {
            if
            :: s == own && has(replica[r].held, i) && touches(i, s) && !ENTRIES_NOT_ADOPTED ->
                told = told | bit(i);
                if :: !has(replica[r].open, i) -> toldStored = toldStored | bit(i) :: else fi
            :: else
            fi
        }
        skip
    }
}

#define isVoid(e) ((below(e, 0, established[0]) || below(e, LAST, established[LAST])) && !VOID_ENTRY_ADOPTED)

/* The entry again, in this term. Its stamps were in memory only, and so was the note of what its leader has trusted. */
inline adopt() {
    d_step {
        adoptions < ADOPTIONS;
        j = WRITES + adoptions; adoptions++;
        eachSlot(i) { entry[j].part[i].term = (touches(e, i) -> term : 0); entry[j].part[i].read = entry[e].part[i].read }
        entry[j].write = entry[e].write; entry[j].part[0].concurrent = weakPart.concurrent;
        awaited = awaited | bit(j)
    }
}

inline establish(r) {
    d_step {
        !has(voters, r) && (remembers(r, s) || majority(voters) || AMNESIA_IGNORED) && at(r, s).promised <= term;
        at(r, s).promised = term; at(r, s).established = term;
        voters = voters | bit(r)
    }
}

inline serve(r) {
    d_step {
        (ALIKE -> r == term - 1 : at(r, s).promised <= term && at(r, s).leads < term);
        at(r, s).leads = term; at(r, s).locked = false; at(r, s).trusts = false; at(r, s).issued = 0
    }
}

#define finished(e) (!has(awaited, e) || majority(entry[e % ENTRIES].stored))

#if ELECTIONS > 0
active [ELECTIONS] proctype Elect() {
    byte term, own, s, e, voters, told, toldStored, awaited, established[SLOTS];
    atomic { started && _pid == WRITES + ENTRIES + terms - 1; terms++; term = terms; pickSlot(own); s = own; if anyReplica(promise) fi }
    atomic {
        if anyReplica(promise) fi; voters = 0;
        for (e : 0 .. ENTRIES - 1) {
            if
            :: !has(told, e) || isVoid(e)
            :: has(told & toldStored, e) && !isVoid(e) -> awaited = awaited | bit(e); entry[e].isResent = true
            :: else ->
                /* Both slots of an entry have to decide alike, so the other one promises the term too. */
                if :: touches(e, LAST - own) && s == own && SLOTS > 1 -> s = LAST - own; goto other :: else fi;
again:          if :: isVoid(e) :: else -> adopt() fi
            fi
        }
        e = 0; s = own; told = 0; toldStored = 0; established[0] = 0; established[LAST] = 0
    }
    atomic { finished(0) && finished(1) && finished(2) && finished(3); awaited = 0; if anyReplica(establish) fi }
    atomic { if anyReplica(establish) fi; if anyReplica(serve) fi }
    if anyReplica(establish) fi;
    false;
other:
    if anyReplica(promise) fi;
    atomic { if anyReplica(promise) fi; voters = 0; goto again }
}
#endif
