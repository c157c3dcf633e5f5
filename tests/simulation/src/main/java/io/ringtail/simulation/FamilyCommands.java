package io.ringtail.simulation;

import io.ringtail.simulation.StrictCommands.Asked;
import io.ringtail.simulation.check.Violation;
import java.util.List;

/** Random commands on the keys of one {@link Family}, with their meanings. Confined to the world's thread. */
interface FamilyCommands {
    Asked next();

    /** Reads all that the family holds. */
    Asked readAll();

    /**
     * With so many commands under way, the family is left alone. The checker may have to try them in every order, and
     * they pile up behind a script that runs for seconds.
     */
    default int concurrentMax() {
        return Integer.MAX_VALUE;
    }

    /** Whether a write that has changed nothing replies otherwise than one that has changed something. */
    default boolean repliesTellChanges() {
        return true;
    }

    /** Takes note of a reply, and returns it in the form that the command's meaning gives. */
    default String replied(Asked asked, String reply) {
        return reply;
    }

    /** What single replies have shown, whatever the order of the commands. */
    default List<Violation> check() {
        return List.of();
    }
}
