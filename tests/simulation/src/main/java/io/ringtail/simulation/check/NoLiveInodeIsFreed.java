package io.ringtail.simulation.check;

import java.util.List;

/** Proves that each key which points to an inode finds it, and that the inode's back pointer names this key. */
public final class NoLiveInodeIsFreed {
    private NoLiveInodeIsFreed() {}

    public static List<Violation> check(InodeState state) {
        return state.pointers().stream()
                .filter(pointer -> !pointer.mayHaveExpired())
                .filter(pointer -> !state.inodes().contains(pointer.inode())
                        || !pointer.key().equals(state.backPointers().get(pointer.inode())))
                .map(pointer ->
                        new Violation(NoLiveInodeIsFreed.class, pointer.key(), describe(state, pointer.inode())))
                .toList();
    }

    private static String describe(InodeState state, String inode) {
        return "its inode " + inode + (state.inodes().contains(inode) ? " is there" : " is gone")
                + ", and the back pointer names " + state.backPointers().getOrDefault(inode, "nothing");
    }
}
