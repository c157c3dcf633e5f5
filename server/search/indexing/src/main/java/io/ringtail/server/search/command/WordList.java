package io.ringtail.server.search.command;

import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.server.collection.OpenSortedSet;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;

/**
 * The kinds of keys that hold words for a search box. Each is a sorted set whose one score marks the
 * kind. So the members are in the order of their bytes, and replication, backups and exports need no new type.
 */
enum WordList {
    SUGGESTIONS(-1e300),
    DICTIONARY(-2e300);

    static final int WORD_BYTES_MAX = 1024;

    final double mark;

    WordList(double mark) {
        this.mark = mark;
    }

    /** The list that the first argument names. */
    OpenSortedSet open(Call call, OpenTree.Purpose purpose) {
        OpenSortedSet set = call.trees().sortedSet();
        boolean ignored = call.open(set, 1, purpose);
        if (set.size() > 0
                && (set.at(0).score() != mark || set.at(set.size() - 1).score() != mark)) {
            throw CommandException.WRONG_TYPE;
        }
        return set;
    }

    void add(OpenSortedSet set, byte[] member) {
        double ignored = set.find(member);
        set.setFound(mark);
    }
}
