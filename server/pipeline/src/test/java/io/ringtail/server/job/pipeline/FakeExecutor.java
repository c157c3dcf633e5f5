package io.ringtail.server.job.pipeline;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.EarlierOperations;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.job.Destination;
import io.ringtail.server.job.Footprint;
import io.ringtail.server.job.Footprint.Queueing;
import io.ringtail.server.job.Footprint.Reach;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.JobExecutor;
import io.ringtail.server.job.JobState;
import io.ringtail.server.job.JobState.ForOwner;
import io.ringtail.server.job.WriteGate;
import io.ringtail.server.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs made-up commands, whose arguments are slots and whose reply is their request. {@code incr} leaves for the owner
 * of its first slot. {@code get} and {@code set} run here or queue, {@code mget} cannot queue, {@code ping} touches
 * nothing, and {@code dbsize} touches everything. {@code farget} reads a key that the node lacks. Confined
 * to the test's thread.
 */
final class FakeExecutor implements JobExecutor {

    /** The requests that have been answered here. */
    final List<String> ran = new ArrayList<>();

    final CommandTable table = new CommandTable();
    long ownerId = 7;
    EarlierOperations awaited = EarlierOperations.NONE;

    FakeExecutor() {
        for (String name : List.of("incr", "set", "ping", "dbsize", "get", "mget", "farget")) {
            Command command = table.add(name, -1, _ -> {});
            if (name.endsWith("get")) {
                command.flags(CommandFlag.READONLY);
            }
        }
        table.freeze();
    }

    static String text(Job job) {
        return IntStream.range(0, job.request().count())
                .mapToObj(i -> word(job, i))
                .collect(Collectors.joining(" "));
    }

    private static String word(Job job, int index) {
        return new String(job.request().bytes(index), US_ASCII);
    }

    @Override
    public JobState admit(Job job, ReplyWriter reply) {
        job.names(table.require(job.request()), null);
        return JobState.READY;
    }

    @Override
    public Footprint footprint(Job job) {
        String name = job.command().name();
        Reach reach = name.equals("ping") ? Reach.NOTHING : name.equals("dbsize") ? Reach.EVERYTHING : Reach.SLOTS;
        Footprint footprint = new Footprint()
                .begin(
                        reach,
                        switch (name) {
                            case "mget" -> Queueing.NEVER;
                            case "incr" -> Queueing.ALWAYS;
                            default -> Queueing.BEHIND_OTHERS;
                        });
        for (int i = 1; i < job.request().count(); i++) {
            footprint.add(Integer.parseInt(word(job, i)));
        }
        return footprint;
    }

    @Override
    public JobState run(Job job, ReplyWriter reply) {
        job.announced();
        if (List.of("incr", "farget").contains(job.command().name())) {
            return new ForOwner(route(job, job.client()), awaited);
        }
        if (job.command().name().equals("set")) {
            job.wrote();
        }
        ran.add(text(job));
        reply.simpleString(text(job));
        return JobState.ANSWERED;
    }

    @Override
    public JobState queueAt(Job job, int slot) {
        return new ForOwner(route(job, job.client()), awaited);
    }

    @Override
    public boolean holdsUpPipeline(Job job) {
        return false;
    }

    @Override
    public Destination route(Job job, ClientState client) {
        return new Destination(
                ownerId,
                Integer.parseInt(word(job, 1)),
                true,
                2,
                IntStream.range(2, job.request().count())
                        .mapToObj(i -> Integer.valueOf(word(job, i)))
                        .toList(),
                false,
                job.command().name().equals("farget") ? Destination.Way.EITHER : Destination.Way.IN_GROUP);
    }

    @Override
    public void delivered(Job job, Session session) {}

    @Override
    public void abandon(ClientState client) {}

    @Override
    public void startClock() {}

    @Override
    public WriteGate writeGate() {
        return new WriteGate();
    }
}
