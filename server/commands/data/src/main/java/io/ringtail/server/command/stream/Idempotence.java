package io.ringtail.server.command.stream;

import io.ringtail.server.collection.MessageDigests;
import io.ringtail.server.collection.Producers;
import io.ringtail.server.collection.StreamId;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The option {@code IDMP} or {@code IDMPAUTO} of one {@code XADD}. Confined to the thread of the command. */
final class Idempotence {
    private final Call call;
    private final boolean isAutomatic;
    private final byte[] producer;
    private byte[] name;

    /** @param earlier what the command has said before */
    Idempotence(Call call, int index, @Nullable Idempotence earlier) {
        if (earlier != null) {
            throw new CommandException("ERR syntax error, IDMP/IDMPAUTO specified multiple times");
        }
        this.call = call;
        isAutomatic = call.is(index, "IDMPAUTO");
        producer = notEmpty(index + 1, "producer");
        name = isAutomatic ? new byte[0] : notEmpty(index + 2, "idempotent");
    }

    static boolean isAt(Call call, int index) {
        int left = call.count() - index - 1;
        return (left > 0 && call.is(index, "IDMPAUTO")) || (left > 1 && call.is(index, "IDMP"));
    }

    private String option() {
        return isAutomatic ? "IDMPAUTO" : "IDMP";
    }

    private byte[] notEmpty(int index, String what) {
        if (call.request().size(index) == 0) {
            throw new CommandException("ERR syntax error, " + option() + " requires a non-empty " + what + " ID");
        }
        return GroupCommands.name(call, index);
    }

    int argumentCount() {
        return isAutomatic ? 2 : 3;
    }

    /**
     * Answers the command with the id of its first entry, if the open stream remembers the message.
     *
     * @param firstField the argument at which the fields begin
     */
    boolean answersRepetition(int firstField) {
        call.trees().stream().checkUpgraded(isAutomatic ? "XADD with IDMPAUTO" : "XADD with IDMP");
        if (isAutomatic) {
            name = MessageDigests.of(IntStream.range(firstField, call.count())
                    .mapToObj(call::bytes)
                    .toList());
        }
        Producers producers = ProducerCommands.of(call);
        StreamId first = producers.find(producer, name);
        if (first != null) {
            // This write also takes the entry to a quorum, if the first attempt has reached too few replicas.
            producers.countDuplicate();
            call.trees().stream().commit();
            call.reply().bulk(first.toString());
        }
        return first != null;
    }

    /** Follows {@link #answersRepetition}, which has found the name of the message. */
    void remember(StreamId id) {
        ProducerCommands.of(call).add(new Producers.Message(producer, name, id));
    }
}
