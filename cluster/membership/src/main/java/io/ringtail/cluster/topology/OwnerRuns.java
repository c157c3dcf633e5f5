package io.ringtail.cluster.topology;

import static io.ringtail.cluster.topology.OwnerShares.NOBODY;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * Gives each member its share of the partitions by the fewest changes of owner, and in few runs of neighbouring
 * partitions. Each run is a range that cluster clients have to fetch and to search. Pure.
 */
final class OwnerRuns {

    /** @param last inclusive */
    private record Run(int first, int last) {
        int count() {
            return last - first + 1;
        }
    }

    private OwnerRuns() {}

    /**
     * @param before of each partition its owner, or {@link OwnerShares#NOBODY}
     * @param order all members, in the order in which they take partitions
     */
    static int[] reassign(int[] before, int[] weights, int[] order) {
        int[] owners = before.clone();
        int[] surplus = OwnerShares.surplus(before, weights);
        Arrays.stream(before)
                .distinct()
                .filter(member -> member != NOBODY && surplus[member] > 0)
                .forEach(member -> release(owners, member, surplus[member]));
        int next = 0;
        for (int partition = 0; partition < owners.length; partition++) {
            if (owners[partition] != NOBODY) {
                continue;
            }
            int taker = partition == 0 ? NOBODY : owners[partition - 1];
            while (taker == NOBODY || surplus[taker] >= 0) {
                taker = surplus[order[next]] < 0 ? order[next] : order[++next];
            }
            owners[partition] = taker;
            surplus[taker]++;
        }
        return owners;
    }

    /** Short runs go whole. A longer one is cut where its neighbour has been released, so that the two parts join. */
    private static void release(int[] owners, int member, int count) {
        int left = count;
        for (Run run : runsByLength(owners, member)) {
            int released = Math.min(left, run.count());
            int first = run.first > 0 && owners[run.first - 1] == NOBODY ? run.first : run.last + 1 - released;
            Arrays.fill(owners, first, first + released, NOBODY);
            left -= released;
        }
    }

    private static List<Run> runsByLength(int[] owners, int member) {
        List<Run> runs = new ArrayList<>();
        int first = 0;
        for (int partition = 0; partition < owners.length; partition++) {
            if (owners[partition] != member) {
                first = partition + 1;
            } else if (partition + 1 == owners.length || owners[partition + 1] != member) {
                runs.add(new Run(first, partition));
            }
        }
        runs.sort(Comparator.comparingInt(Run::count));
        return runs;
    }
}
