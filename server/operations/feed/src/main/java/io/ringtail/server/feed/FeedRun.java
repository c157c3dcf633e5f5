package io.ringtail.server.feed;

import io.ringtail.cluster.topology.FeedEntry;
import io.ringtail.cluster.topology.IndexEntry;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.protocol.Request;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.changes.ChangeReader;
import io.ringtail.server.changes.ReaderPosition;
import io.ringtail.server.changes.StateCommand;
import io.ringtail.server.changes.StateReads;
import io.ringtail.server.changes.WantedKeys;
import io.ringtail.server.command.service.ChangeReaders.FeedFigures;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one feed at this node, from its stored position until anything fails. {@link Feeds} then begins another run.
 * Confined to the first event loop, except for its figures and {@link #close}.
 *
 * <pre>
 *   load the position ──► take a batch ──► append it, with the next position ──► trim, or wait for room
 *                              ▲                                                          │
 *                              └──────────────────────────────────────────────────────────┘
 * </pre>
 *
 * <p>A run reads its states after it has seen the stored position, and appends them only while that is unchanged. So no
 * older state follows a newer one, even while two nodes both run the feed.
 */
final class FeedRun {

    private static final Logger LOG = LoggerFactory.getLogger(FeedRun.class);

    /** A position without new entries is stored this often, so that it does not fall out of the lists. */
    private static final long STORE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final int ROOM_PAUSE_MILLIS_MAX = 500;

    /** Bounds the time of one trim. */
    private static final int TRIMMED_MAX = 4_000;

    /** A run asks for the size of the stream that it finds, if entries of this size could exceed the limit. */
    private static final int ENTRY_BYTES = 64 << 10;

    /** A feed that goes on failing does so again within this time. */
    private static final long FAILURE_SHOWN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record RunFailure(String reason, long nanos) {}

    private enum State {
        STARTING,
        COPYING,
        FOLLOWING,
        /** The stream is full, until its groups acknowledge entries. */
        WAITING
    }

    final FeedEntry feed;
    private final Feeds.Parts parts;
    private final Loop loop;
    private final StateReads reads;
    private final StreamBytes sizes = new StreamBytes();
    private volatile State state = State.STARTING;
    private volatile long coveredNanos;
    private volatile boolean isClosed;
    private boolean hasFailed;

    /** Of this run or an earlier one. */
    private volatile @Nullable RunFailure lastFailure;

    /** The bytes of the position key. */
    private byte[] former = {};

    /** Null until those are a position of this feed. */
    private @Nullable StoredPosition stored;

    private long storedNanos;

    /** @param earlier the run that this one replaces. Its figures go on */
    FeedRun(Feeds.Parts parts, FeedEntry feed, @Nullable FeedRun earlier) {
        this.parts = parts;
        this.feed = feed;
        loop = parts.loop();
        coveredNanos = earlier == null ? loop.nanoTime() : earlier.coveredNanos;
        lastFailure = earlier == null ? null : earlier.lastFailure;
        reads = new StateReads(parts.node(), parts.own(), StateCommand.Form.ENTRY);
    }

    FeedFigures figures() {
        long nowNanos = loop.nanoTime();
        RunFailure last = lastFailure;
        String obstacle = last != null && nowNanos - last.nanos < FAILURE_SHOWN_NANOS ? last.reason : reads.obstacle();
        return new FeedFigures(
                feed.name(),
                obstacle != null ? "stalled" : state.name().toLowerCase(Locale.ROOT),
                TimeUnit.NANOSECONDS.toMillis(nowNanos - coveredNanos),
                Objects.requireNonNullElse(obstacle, ""));
    }

    boolean hasFailed() {
        return hasFailed;
    }

    /** Whether it has stored a position, or found one. */
    boolean hasBegun() {
        return stored != null;
    }

    void close() {
        isClosed = true;
        reads.close();
    }

    void start() {
        run(
                List.of(words("get", feed.positionKey()), words("xlen", feed.stream()), words("exists", feed.stream())),
                replies -> {
                    former = replies.getFirst() instanceof Reply.Bulk(byte[] bytes) ? bytes : former;
                    stored = number(replies.getLast()) == 0 ? null : StoredPosition.decode(former, feed);
                    WantedKeys wanted = new WantedKeys(feed.database(), feed.database(), feed.prefix(), feed.id());
                    ChangeReader reader =
                            new ChangeReader(parts.messages(), reads, wanted, stored == null ? null : stored.reader());
                    measure(reader, number(replies.get(1)));
                });
    }

    private void measure(ChangeReader reader, long length) {
        long bytesMax = parts.bytesMax().getAsLong();
        if (length < bytesMax / ENTRY_BYTES) {
            makeRoom(reader, length, 0);
            return;
        }
        run(List.of(words("memory", "usage", feed.stream())), replies -> {
            sizes.add(length, replies.getFirst() instanceof Reply.Int(long bytes) ? bytes : 0, bytesMax);
            makeRoom(reader, length, 0);
        });
    }

    private void next(ChangeReader reader) {
        if (stored != null) {
            state = reader.isScanning() ? State.COPYING : State.FOLLOWING;
        }
        then(reader.next(), batch -> {
            if (reader.position() == null) {
                next(reader);
            } else if (stored == null && feed.stage() != FeedEntry.Stage.BEGINS_NOW) {
                append(reader, reader.resetAll());
            } else {
                append(reader, batch);
            }
        });
    }

    private void append(ChangeReader reader, ChangeReader.Batch batch) {
        List<List<byte[]>> entries = FeedEvents.of(batch);
        ReaderPosition position = Objects.requireNonNull(reader.position());
        StoredPosition last = stored;
        if (entries.isEmpty() && last != null && !isDue(last.reader(), position)) {
            coveredNanos = Math.max(coveredNanos, reader.coveredNanos());
            next(reader);
            return;
        }
        StoredPosition next = new StoredPosition(feed.id(), last == null ? 0 : last.appends() + 1, position);
        byte[] encoded = next.encode();
        run(List.of(AppendCommand.request(feed, last == null, former, encoded, entries)), replies -> {
            if (number(replies.getFirst()) == AppendCommand.REFUSED) {
                fail("its position or its stream has been changed by somebody else");
                return;
            }
            if (batch instanceof ChangeReader.Reset reset
                    && reset.cause() == ChangeReader.Cause.LOSS
                    && feed.stage() == FeedEntry.Stage.BEGUN) {
                LOG.warn("the feed {} may have missed changes, so it is reset and sends all keys again", feed.name());
            }
            long bytes = entries.stream()
                    .flatMap(List::stream)
                    .mapToLong(word -> 1L + word.length)
                    .sum();
            sizes.add(entries.size(), bytes, parts.bytesMax().getAsLong());
            former = encoded;
            stored = next;
            storedNanos = loop.nanoTime();
            coveredNanos = Math.max(coveredNanos, reader.coveredNanos());
            makeRoom(reader, number(replies.getFirst()), 0);
        });
    }

    /** The next run must know at once of other members, of a gap that is forgiven, and of the end of a scan. */
    private boolean isDue(ReaderPosition last, ReaderPosition now) {
        boolean hasNews = last.epoch() != now.epoch()
                || !last.gaps().equals(now.gaps())
                || last.scans().size() != now.scans().size();
        return hasNews || (!last.equals(now) && loop.nanoTime() - storedNanos >= STORE_NANOS);
    }

    /** Only what all groups have acknowledged is trimmed. Without a group that would be every entry, so none is. */
    private void makeRoom(ChangeReader reader, long length, int pauseMillis) {
        long bytesMax = parts.bytesMax().getAsLong();
        sizes.trimmedTo(length);
        if (stored == null
                || (length <= feed.lengthMax() + feed.lengthMax() / 100
                        && sizes.bytes() <= bytesMax + bytesMax / 100)) {
            next(reader);
            return;
        }
        run(List.of(words("xinfo", "groups", feed.stream())), groups -> {
            boolean hasGroups = !((Reply.Array) groups.getFirst()).elements().isEmpty();
            long lengthMax = Math.min(feed.lengthMax(), sizes.countWithin(bytesMax));
            String kept = Long.toString(Math.max(lengthMax, length - TRIMMED_MAX));
            Request count = words("xlen", feed.stream());
            run(
                    hasGroups ? List.of(words("xtrim", feed.stream(), "maxlen", kept, "acked"), count) : List.of(count),
                    replies -> {
                        long left = number(replies.getLast());
                        sizes.trimmedTo(left);
                        if (left / 2 < feed.lengthMax() && sizes.bytes() / 2 < bytesMax) {
                            next(reader);
                        } else {
                            state = State.WAITING;
                            int nextMillis = left < length ? 1 : Math.clamp(2L * pauseMillis, 1, ROOM_PAUSE_MILLIS_MAX);
                            loop.schedule(() -> makeRoom(reader, left, nextMillis), nextMillis);
                        }
                    });
        });
    }

    private static Request words(String... words) {
        return Request.of(Stream.of(words).map(IndexEntry::bytes).toArray(byte[][]::new));
    }

    private static long number(Reply reply) {
        return ((Reply.Int) reply).value();
    }

    /** An error reply ends the run. The next run finds out what has become of the command. */
    private void run(List<Request> requests, Consumer<List<Reply>> replied) {
        if (!isClosed) {
            then(parts.own().runAtQuorum(feed.database(), requests), replies -> {
                for (Reply reply : replies) {
                    if (reply instanceof Reply.Failure(String text)) {
                        fail(text);
                        return;
                    }
                }
                replied.accept(replies);
            });
        }
    }

    private <T> void then(CompletableFuture<T> awaited, Consumer<T> step) {
        var unused = awaited.whenComplete((result, cause) -> loop.execute(() -> {
            try {
                if (cause != null) {
                    throw new IllegalStateException("the feed " + feed.name() + " has failed", cause);
                }
                if (!isClosed) {
                    step.accept(result);
                }
            } catch (RuntimeException | OutOfMemoryError e) {
                fail(e.toString());
                throw e;
            }
        }));
    }

    private void fail(String reason) {
        if (!isClosed) {
            close();
            lastFailure = new RunFailure(reason, loop.nanoTime());
            hasFailed = true;
        }
    }
}
