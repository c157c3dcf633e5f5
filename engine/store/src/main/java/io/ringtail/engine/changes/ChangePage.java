package io.ringtail.engine.changes;

import java.util.List;

/**
 * A stretch of a {@link ChangeList}. The reader owns it.
 *
 * @param isBroken whether the position that was asked for is gone. The page then has no names, and leads to the end
 * @param names each once
 * @param hasClearing whether a database was cleared within the stretch
 * @param end of the list. It covers all that was stored before the page was asked for
 */
public record ChangePage(boolean isBroken, List<ChangedName> names, boolean hasClearing, ChangePosition next, End end) {
    /**
     * The end of a list at some moment.
     *
     * @param generation see {@link ChangeList#endsAt}
     * @param watchVersion of the prefixes that are listed from the position on
     */
    public record End(ChangePosition position, long generation, long watchVersion) {}
}
