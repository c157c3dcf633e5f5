package io.ringtail.simulation.check;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Proves that a healed cluster keeps no inode and no back pointer without a key that points there. */
public final class OrphansAreFreed {
    private OrphansAreFreed() {}

    public static List<Violation> check(InodeState state) {
        Set<String> orphans = new TreeSet<>(state.inodes());
        orphans.addAll(state.backPointers().keySet());
        state.pointers().forEach(pointer -> orphans.remove(pointer.inode()));
        return orphans.stream()
                .map(inode -> new Violation(
                        OrphansAreFreed.class,
                        inode,
                        "no key points to it; its back pointer names "
                                + state.backPointers().getOrDefault(inode, "nothing")))
                .toList();
    }
}
