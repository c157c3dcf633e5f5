package io.ringtail.simulation.check;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The inodes of a cluster at rest, by the merged records of their replicas. Immutable.
 *
 * @param pointers those that have not expired by the slowest clock
 * @param inodes the names of those that have elements
 * @param backPointers for the name of an inode, the key that its back pointer names
 */
public record InodeState(List<Pointer> pointers, Set<String> inodes, Map<String, String> backPointers) {
    /** @param mayHaveExpired whether it has expired by some clocks */
    public record Pointer(String key, String inode, boolean mayHaveExpired) {}
}
