package io.ringtail.simulation;

import io.ringtail.simulation.Connections.Command;
import io.ringtail.simulation.Connections.Connection;
import io.ringtail.simulation.check.QueueOrder;
import io.ringtail.simulation.check.Span;
import io.ringtail.simulation.check.Violation;
import io.ringtail.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Clients that use one or two lists as queues, at all nodes. They push and pop in deep pipelines, and wait with
 * {@code BLPOP} or {@code BRPOP}, some of them for ever. {@link QueueOrder} checks each list.
 *
 * <p>After the faults, each client that still waits gets an element, and has to take it.
 *
 * <p>Confined to the world's thread.
 */
final class QueueClients implements StrictWorkload {
    private static final long PATIENCE_MILLIS = 300;
    private static final long STRANDED_NANOS = TimeUnit.SECONDS.toNanos(15);

    private static final List<String> TIMEOUT_SECONDS = List.of("0.002", "0.05", "0.3", "1");
    private static final String FOR_EVER = "0";

    private final SimulatedWorld world;
    private final Connections connections;
    private final Pacing pacing;
    private final RandomGenerator random;
    private final Map<String, QueueOrder> queues = new TreeMap<>();
    private final List<String> names;
    private final boolean popsLeft;
    private final int pushPercent;

    /** The first list of each client that waits for ever. */
    private final List<String> awaited = new ArrayList<>();

    private final List<Violation> violations = new ArrayList<>();
    private int serial;
    private int unread;

    QueueClients(SimulatedWorld world, Connections connections, Pacing pacing) {
        this.world = world;
        this.connections = connections;
        this.pacing = pacing;
        random = world.newRandom();
        popsLeft = random.nextBoolean();
        pushPercent = 35 + 10 * random.nextInt(3);
        for (int i = random.nextInt(2); i >= 0; i--) {
            String name = "{jobs" + random.nextInt(3) + "}" + i;
            queues.put(name, new QueueOrder(name));
        }
        names = List.copyOf(queues.keySet());
    }

    @Override
    public void addClient() {
        pacing.repeat(
                PATIENCE_MILLIS, pacing::nanosToBeat, (connection, over) -> connection.sendLast(nextPipeline(), over));
    }

    private List<Command> nextPipeline() {
        if (random.nextInt(3) == 0) {
            return List.of(waitForElement(random.nextInt(3) == 0 ? FOR_EVER : drawTimeout()));
        }
        List<Command> pipeline = new ArrayList<>(
                Stream.generate(this::next).limit(pacing.drawDepth()).toList());
        if (random.nextInt(3) == 0) {
            pipeline.set(random.nextInt(pipeline.size()), waitForElement(drawTimeout()));
        }
        return pipeline;
    }

    private String drawTimeout() {
        return TIMEOUT_SECONDS.get(random.nextInt(TIMEOUT_SECONDS.size()));
    }

    private Command next() {
        String name = names.get(random.nextInt(names.size()));
        if (random.nextInt(100) < pushPercent) {
            return push(name);
        }
        String pop = (popsLeft ? "LPOP " : "RPOP ") + name;
        return switch (random.nextInt(16)) {
            case 0 -> connections.doomed(Requests.doomed(pop, random));
            case 1 -> connections.doomed(Requests.doomed(pushRequest(name, "doomed"), random));
            default ->
                new Command(wrapSometimes(pop), result -> {
                    if (result.status() == Result.Status.UNKNOWN) {
                        queue(name).mayHavePopped();
                    } else if (result.isAnswered() && result.text().equals(Result.NIL)) {
                        queue(name).foundEmpty(result.span());
                    } else if (result.isAnswered()) {
                        queue(name).popped(result.span(), result.text());
                    }
                });
        };
    }

    private String wrapSometimes(String request) {
        return switch (random.nextInt(12)) {
            case 0 -> Requests.scripted(request);
            case 1 -> Requests.transaction(request);
            default -> request;
        };
    }

    private String pushRequest(String name, String element) {
        return (popsLeft ? "RPUSH " : "LPUSH ") + name + " " + element;
    }

    private Command push(String name) {
        String element = "e" + serial++;
        return new Command(wrapSometimes(pushRequest(name, element)), result -> {
            if (result.status() != Result.Status.REFUSED) {
                queue(name).pushed(result.span(), element);
            }
        });
    }

    /** A timeout does not prove that the lists were empty: the client may have been cut off from them. */
    private Command waitForElement(String timeoutSeconds) {
        List<String> all = random.nextBoolean() ? names : names.reversed();
        List<String> lists = random.nextBoolean() ? all : all.subList(0, 1);
        boolean isForEver = timeoutSeconds.equals(FOR_EVER);
        if (isForEver) {
            awaited.add(lists.getFirst());
        }
        String lines = (popsLeft ? "BLPOP " : "BRPOP ") + String.join(" ", lists) + " " + timeoutSeconds;
        return new Command(lines, result -> {
            if (isForEver) {
                awaited.remove(lists.getFirst());
            }
            if (result.status() == Result.Status.UNKNOWN) {
                lists.forEach(name -> queue(name).mayHavePopped());
            } else if (result.isAnswered() && (isForEver || !result.text().equals(Result.NIL))) {
                queue(result.words().getFirst())
                        .popped(result.span(), result.words().getLast());
            }
        });
    }

    private QueueOrder queue(String name) {
        QueueOrder queue = queues.get(name);
        if (queue == null) {
            throw new IllegalStateException("a reply names the list " + name + ", and there are " + names);
        }
        return queue;
    }

    @Override
    public void stop() {
        unread = names.size();
        serveWaitingClients(world.nowNanos());
    }

    /** @param sinceNanos when the list that a client waits for was last seen empty */
    private void serveWaitingClients(long sinceNanos) {
        if (connections.areIdle()) {
            names.forEach(this::readLast);
        } else if (awaited.isEmpty()) {
            world.afterMillis(100, () -> serveWaitingClients(world.nowNanos()));
        } else {
            String name = awaited.getFirst();
            pacing.insist(() -> new Command("LLEN " + name, _ -> {}), length -> {
                if (length.text().equals("0")) {
                    pacing.later(connection -> feed(connection, name));
                } else if (world.nowNanos() - sinceNanos > STRANDED_NANOS && awaited.contains(name)) {
                    String what = "a client still waits, and the list has " + length.text() + " elements";
                    violations.add(new Violation("NobodyIsStranded", name, what, List.of()));
                } else {
                    serveWaitingClients(awaited.contains(name) ? sinceNanos : world.nowNanos());
                }
            });
        }
    }

    private void feed(Connection connection, String name) {
        List<Command> pushes = Stream.generate(() -> push(name))
                .limit(Math.max(1, awaited.size()))
                .toList();
        connection.sendLast(pushes, () -> serveWaitingClients(world.nowNanos()));
    }

    /** What is left counts as popped by one last pipeline. */
    private void readLast(String name) {
        pacing.insist(() -> new Command("LRANGE " + name + " 0 -1", _ -> {}), result -> {
            List<String> left = popsLeft ? result.words() : result.words().reversed();
            Span span = result.span();
            for (int i = 0; i < left.size(); i++) {
                queue(name).popped(new Span(span.callNanos(), span.replyNanos(), span.pipeline(), i), left.get(i));
            }
            unread--;
        });
    }

    @Override
    public boolean isDone() {
        return unread == 0;
    }

    @Override
    public List<Violation> check() {
        return isDone()
                ? queues.values().stream()
                        .flatMap(queue -> queue.check().stream())
                        .toList()
                : violations;
    }
}
