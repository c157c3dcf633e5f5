package io.ringtail.server.migration;

import io.ringtail.server.command.migrate.Words;
import io.ringtail.server.remote.RemoteServer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides which writes of a pipeline to send again after some have met a passing error. The writes behind a failed one
 * have run already, so it is not enough to repeat the failed one: all later writes of its key are repeated with it.
 * That gives the right value if, among the writes that may have taken effect,
 *
 * <ol>
 *   <li>one overwrites the key: the repetition begins there; or
 *   <li>all set parts of the key, or all remove parts of it.
 * </ol>
 *
 * Pure.
 */
final class Repetition {
    /** @param error the text of the reply; empty if the write is done */
    record Write(long database, List<byte[]> request, ReplyVerdict outcome, String error) {}

    sealed interface Plan {}

    /** @param rejected writes that have failed for good, and not because of a write before them */
    record Repeat(List<Write> writes, List<Write> rejected) implements Plan {}

    /** @param failed the write whose key cannot be brought to its right value */
    record Stop(Write failed) implements Plan {}

    private Repetition() {}

    /** @param writes in their order, from the first that has failed to the last that was sent; split {@link #byKey} */
    static Plan plan(List<Write> writes) {
        int first = firstFailure(writes);
        int changingCount = Math.max(first, changingCount(writes));
        BitSet repeated = new BitSet();
        repeated.set(changingCount, writes.size());
        Map<KeyName, List<Integer>> indexesOfFailedKeys = new LinkedHashMap<>();
        for (int i = first; i < changingCount; i++) {
            Write write = writes.get(i);
            if (Effect.of(write.request) == Effect.UNBOUNDED) {
                return new Stop(writes.get(first));
            }
            List<KeyName> names = names(write);
            if (write.outcome.mayPass() || names.stream().anyMatch(indexesOfFailedKeys::containsKey)) {
                repeated.set(i);
                for (KeyName name : names) {
                    indexesOfFailedKeys
                            .computeIfAbsent(name, _ -> new ArrayList<>())
                            .add(i);
                }
            }
        }
        List<Write> rejected = new ArrayList<>();
        for (int i = repeated.nextClearBit(0); i < writes.size(); i = repeated.nextClearBit(i + 1)) {
            if (writes.get(i).outcome == ReplyVerdict.REJECTED) {
                rejected.add(writes.get(i));
            }
        }
        for (List<Integer> indexes : indexesOfFailedKeys.values()) {
            List<Write> ofKey = indexes.stream().map(writes::get).toList();
            int start = startOf(ofKey);
            if (start < 0) {
                int failed = firstFailure(ofKey);
                return new Stop(failed < ofKey.size() ? ofKey.get(failed) : writes.getFirst());
            }
            indexes.subList(0, start).forEach(repeated::clear);
        }
        return new Repeat(repeated.stream().mapToObj(writes::get).toList(), rejected);
    }

    /** The writes behind so many have changed nothing, so they can be sent again whatever they are. */
    private static int changingCount(List<Write> writes) {
        int count = writes.size();
        while (count > 0 && writes.get(count - 1).outcome.changedNothing()) {
            count--;
        }
        return count;
    }

    /** The index from which the writes of one key can be repeated; -1 if they cannot. */
    private static int startOf(List<Write> ofKey) {
        List<Effect> effects = ofKey.subList(0, changingCount(ofKey)).stream()
                .map(write -> Effect.of(write.request))
                .toList();
        if (effects.contains(Effect.JOINS)) {
            return -1;
        }
        if (effects.contains(Effect.OVERWRITES)) {
            return effects.lastIndexOf(Effect.OVERWRITES);
        }
        return Set.copyOf(effects).size() > 1 || effects.contains(Effect.UPDATES) ? -1 : 0;
    }

    /** The index of the first write that has met a passing error, or the count of all. */
    private static int firstFailure(List<Write> writes) {
        return (int)
                writes.stream().takeWhile(write -> !write.outcome.mayPass()).count();
    }

    private static List<KeyName> names(Write write) {
        int end = Effect.of(write.request) == Effect.JOINS ? write.request.size() : 2;
        return write.request.subList(1, end).stream()
                .map(word -> new KeyName(write.database, word))
                .distinct()
                .toList();
    }

    /** A command that overwrites several keys counts as one command for each. */
    static List<Write> byKey(List<Write> sent) {
        return sent.stream().flatMap(write -> byKey(write).stream()).toList();
    }

    private static List<Write> byKey(Write write) {
        List<byte[]> words = write.request;
        String name = Words.upperCase(words, 0);
        boolean sets = name.equals("MSET") && words.size() % 2 == 1;
        if (words.size() < 3 || !(sets || name.equals("DEL") || name.equals("UNLINK"))) {
            return List.of(write);
        }
        List<Write> parts = new ArrayList<>();
        for (int i = 1; i < words.size(); i += sets ? 2 : 1) {
            List<byte[]> part = sets
                    ? RemoteServer.request("SET", words.get(i), words.get(i + 1))
                    : RemoteServer.request(name, words.get(i));
            parts.add(new Write(write.database, part, write.outcome, write.error));
        }
        return parts;
    }
}
