package io.ringtail.server.messaging;

import io.ringtail.server.command.GlobPattern;
import io.ringtail.server.session.Topic;
import java.util.Arrays;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** How many clients listen to one topic, at each node where any does. Immutable. */
final class Audience {
    final Topic topic;
    final long[] memberIds;
    final int[] counts;
    private final @Nullable GlobPattern pattern;

    /** Of nobody. */
    Audience(Topic topic) {
        this(topic, new long[0], new int[0]);
    }

    private Audience(Topic topic, long[] memberIds, int[] counts) {
        this.topic = topic;
        this.memberIds = memberIds;
        this.counts = counts;
        pattern = topic.kind() == Topic.Kind.PATTERN ? new GlobPattern(Topic.bytes(topic.name())) : null;
    }

    /** Whether a channel matches its pattern. */
    boolean matches(byte[] channel) {
        return pattern != null && pattern.matches(channel, 0, channel.length);
    }

    int count(LongPredicate atMember) {
        int count = 0;
        for (int i = 0; i < memberIds.length; i++) {
            count += atMember.test(memberIds[i]) ? counts[i] : 0;
        }
        return count;
    }

    int countAt(long memberId) {
        return count(id -> id == memberId);
    }

    Audience with(long memberId, int count) {
        long[] ids = new long[memberIds.length + 1];
        int[] numbers = new int[ids.length];
        int size = 0;
        for (int i = 0; i < memberIds.length; i++) {
            if (memberIds[i] != memberId) {
                ids[size] = memberIds[i];
                numbers[size++] = counts[i];
            }
        }
        if (count > 0) {
            ids[size] = memberId;
            numbers[size++] = count;
        }
        return new Audience(topic, Arrays.copyOf(ids, size), Arrays.copyOf(numbers, size));
    }
}
