package io.ringtail.server.job.parts;

import io.ringtail.server.session.Parts;
import java.util.List;
import java.util.function.Function;

/** Parts that take one step after the other. Each step says what comes after it. Made for one request. */
abstract class Steps implements Parts {
    static final byte[] OK = PartMessages.ascii("+OK\r\n");

    /** What the next replies are for. */
    interface Step {
        List<Part> take(List<byte[]> replies);
    }

    final int database;
    private Step step = _ -> begin();
    private byte[] reply = OK;

    Steps(int database) {
        this.database = database;
    }

    /** The first parts. */
    abstract List<Part> begin();

    /** Has parts run at the same time, and says what their replies are for. */
    final List<Part> run(List<Part> parts, Step next) {
        step = next;
        return parts;
    }

    /** The same for one part. */
    final List<Part> ask(Part part, Function<byte[], List<Part>> next) {
        return run(List.of(part), replies -> next.apply(replies.getFirst()));
    }

    /** A command in the request's database. */
    final Part command(String name, byte[]... arguments) {
        return PartMessages.part(database, name, List.of(arguments));
    }

    final List<Part> end(long number) {
        return end(Parts.integerReply(number));
    }

    final List<Part> end(byte[] with) {
        reply = with;
        return List.of();
    }

    @Override
    public final List<Part> next(List<byte[]> replies) {
        for (byte[] each : replies) {
            if (Parts.isError(each)) {
                return failed(each, replies);
            }
        }
        return step.take(replies);
    }

    /** One of the parts has been answered with an error. */
    List<Part> failed(byte[] error, List<byte[]> replies) {
        return end(error);
    }

    @Override
    public final byte[] reply() {
        return reply;
    }
}
