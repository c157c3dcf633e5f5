package io.ringtail.server.command.sorted;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.collection.OpenSortedSet;
import io.ringtail.server.command.Ranks;

/** How members are listed in a reply. */
enum Listing {
    NAMES,
    /** Members and scores by turns. */
    FLAT,
    /** An array for each member with its score. */
    PAIRS;

    static Listing of(ReplyWriter reply, boolean withScores) {
        return !withScores ? NAMES : reply.protocolVersion() == 3 ? PAIRS : FLAT;
    }

    void begin(ReplyWriter reply, int count) {
        reply.arrayHeader(this == FLAT ? 2 * count : count);
    }

    void add(ReplyWriter reply, OpenSortedSet at) {
        add(reply, at.memberArray(), at.memberOffset(), at.memberSize(), this == NAMES ? 0 : at.score());
    }

    void add(ReplyWriter reply, byte[] member, int offset, int size, double score) {
        if (this == PAIRS) {
            reply.arrayHeader(2);
        }
        reply.bulk(member, offset, size);
        if (this != NAMES) {
            reply.doubleValue(score);
        }
    }

    void addAll(ReplyWriter reply, OpenSortedSet set, Ranks ranks, boolean backwards) {
        for (long i = 0; i < ranks.count(); i++) {
            add(reply, set.at(ranks.at(i, backwards)));
        }
    }
}
