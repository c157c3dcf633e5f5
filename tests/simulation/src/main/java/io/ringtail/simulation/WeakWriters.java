package io.ringtail.simulation;

import io.ringtail.simulation.Connections.Command;
import io.ringtail.simulation.Connections.Connection;
import io.ringtail.simulation.check.Violation;
import io.ringtail.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Clients that change one sorted set of a strict keyspace, now through its leader and now at the level {@code ONE},
 * which goes past the leader. The set is in the slot of other workloads' keys. Its history is not linearizable. But the
 * weak writes must not undo what a leader has acknowledged. Confined to the world's thread.
 */
final class WeakWriters implements StrictWorkload {
    private static final String CHECKER = "WeakWritesUndoNothing";
    private static final String KEY = "{hot0}weak";
    private static final long PATIENCE_MILLIS = 400;
    private static final int WEAK_ONE_IN = 3;
    private static final int DEPTH_MAX = 8;
    private final Connections connections;
    private final Pacing pacing;
    private final RandomGenerator random;
    private final Set<String> sent = new HashSet<>();

    /** Members that a leader has added, and that nobody has tried to remove. */
    private final List<String> kept = new ArrayList<>();

    private final Set<String> removed = new TreeSet<>();

    /** The count and the members at the end. */
    private @Nullable List<String> last;

    WeakWriters(SimulatedWorld world, Connections connections, Pacing pacing) {
        this.connections = connections;
        this.pacing = pacing;
        random = world.newRandom();
    }

    @Override
    public void addClient() {
        pacing.repeat(PATIENCE_MILLIS, pacing::nanosToBeat, this::send);
    }

    private void send(Connection connection, Runnable over) {
        int depth = 1 + random.nextInt(DEPTH_MAX);
        if (random.nextInt(WEAK_ONE_IN) != 0) {
            connection.sendLast(Stream.generate(this::ledChange).limit(depth).toList(), over);
            return;
        }
        List<Command> pipeline = new ArrayList<>(List.of(new Command("RT.CONSISTENCY READ ONE WRITE ONE", _ -> {})));
        while (pipeline.size() <= depth) {
            pipeline.add(new Command(adding(newMember()), _ -> {}));
        }
        // The connection keeps its level, so no other client gets it.
        connection.send(pipeline, over);
    }

    private String newMember() {
        String member = "m" + sent.size();
        sent.add(member);
        return member;
    }

    private String adding(String member) {
        return "ZADD " + KEY + " " + random.nextInt(1000) + " " + member;
    }

    private Command ledChange() {
        if (kept.isEmpty() || random.nextInt(3) != 0) {
            String member = newMember();
            return new Command(adding(member), result -> {
                if (result.isAnswered()) {
                    kept.add(member);
                }
            });
        }
        String member = kept.remove(random.nextInt(kept.size()));
        String lines = "ZREM " + KEY + " " + member;
        return new Command(lines, result -> {
            connections.expect(lines, result, "1");
            if (result.isAnswered()) {
                removed.add(member);
            }
        });
    }

    @Override
    public void stop() {
        String lines = Requests.transaction("ZCARD " + KEY, "ZRANGE " + KEY + " 0 -1");
        connections.whenIdle(() -> pacing.insist(() -> new Command(lines, _ -> {}), result -> last = result.words()));
    }

    @Override
    public boolean isDone() {
        return last != null;
    }

    @Override
    public List<Violation> check() {
        if (last == null) {
            return List.of(new Violation("HealedClusterServes", KEY, "the last read fails", List.of()));
        }
        List<String> members =
                last.stream().skip(1).filter(word -> !word.isEmpty()).toList();
        List<Violation> violations = new ArrayList<>();
        if (Integer.parseInt(last.getFirst()) != Set.copyOf(members).size()) {
            violations.add(new Violation(CHECKER, KEY, "its count and its members are " + last, List.of()));
        }
        complain("are lost", kept.stream().filter(member -> !members.contains(member)), violations);
        complain("have come back", removed.stream().filter(members::contains), violations);
        complain("were never added", members.stream().filter(member -> !sent.contains(member)), violations);
        return violations;
    }

    private static void complain(String what, Stream<String> members, List<Violation> into) {
        List<String> all = members.toList();
        if (!all.isEmpty()) {
            into.add(new Violation(CHECKER, KEY, all + " " + what, List.of()));
        }
    }
}
