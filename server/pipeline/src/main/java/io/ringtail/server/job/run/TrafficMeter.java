package io.ringtail.server.job.run;

import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.KeyPositions;
import io.ringtail.server.metrics.KeyTracking;
import io.ringtail.server.metrics.SlotTraffic;
import io.ringtail.server.metrics.Traffic;
import io.ringtail.server.session.Caller;
import java.nio.charset.StandardCharsets;
import java.util.function.IntConsumer;

/** Tells {@link Traffic} of the commands that one thread has answered. Confined to that thread. */
final class TrafficMeter {
    /** What the protocol adds to an argument at most, and to the request as a whole. */
    private static final int FRAMING_BYTES_MAX = 16;

    private final Traffic traffic;
    private final IntConsumer countKey = this::countKey;

    // Of the command that is being measured.
    private int keyCount;
    private int firstKey;

    TrafficMeter(Traffic traffic) {
        this.traffic = traffic;
    }

    /** Does not look at the arguments: the array that holds them is at least as large. */
    boolean wants(Request request, int replyBytes) {
        return traffic.wants(Math.max(replyBytes, request.array().length + FRAMING_BYTES_MAX * (request.count() + 1L)));
    }

    void measure(Caller caller, Command command, Request request, long nanos, int replyBytes) {
        long requestBytes = wireBytes(request);
        boolean isLogged = !command.has(CommandFlag.SKIP_SLOWLOG);
        if (isLogged && traffic.isLargeRequest(requestBytes)) {
            traffic.largeRequests.add(requestBytes, SlowLogArguments.of(request), caller.peer(), caller.name());
        }
        if (isLogged && traffic.isLargeReply(replyBytes)) {
            traffic.largeReplies.add(replyBytes, SlowLogArguments.of(request), caller.peer(), caller.name());
        }
        if (traffic.wants(0)) {
            measureKeys(command, request, nanos, requestBytes, replyBytes);
        }
    }

    /** A command belongs to the slot of its first key. Its keys have equal shares of it. */
    private void measureKeys(Command command, Request request, long nanos, long requestBytes, int replyBytes) {
        keyCount = 0;
        KeyPositions.forEach(command, request, countKey);
        if (keyCount == 0) {
            return;
        }
        int slot = HashSlot.of(request.array(), request.offset(firstKey), request.size(firstKey));
        SlotTraffic slots = traffic.slots();
        if (slots != null) {
            slots.add(slot, nanos, requestBytes, replyBytes);
        }
        KeyTracking tracking = traffic.tracking();
        long bytes = requestBytes + replyBytes;
        if (tracking != null && !tracking.isActive()) {
            if (slots == null) {
                traffic.review();
            }
        } else if (tracking != null && tracking.addCommand(slot, nanos, bytes)) {
            KeyPositions.forEach(
                    command,
                    request,
                    index -> tracking.addKey(name(request, index), nanos / keyCount, bytes / keyCount));
        }
    }

    private void countKey(int index) {
        firstKey = keyCount++ == 0 ? index : firstKey;
    }

    private static String name(Request request, int index) {
        int size = Math.min(request.size(index), Key.MAX_USER_KEY_SIZE);
        return new String(request.array(), request.offset(index), size, StandardCharsets.ISO_8859_1);
    }

    /** The size of a request as an array of bulk strings. */
    private static long wireBytes(Request request) {
        long bytes = headerBytes(request.count());
        for (int i = 0; i < request.count(); i++) {
            bytes += headerBytes(request.size(i)) + request.size(i) + 2L;
        }
        return bytes;
    }

    /** A letter, the number, and the end of the line. */
    private static int headerBytes(int number) {
        int bytes = 4;
        for (int rest = number; rest >= 10; rest /= 10) {
            bytes++;
        }
        return bytes;
    }
}
