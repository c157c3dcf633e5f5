package io.ringtail.server.job.queue;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.submit.SubmittedWrites;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.engine.record.Key;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.QueuedTransaction;
import io.ringtail.server.job.pipeline.JobBatch;
import io.ringtail.server.session.Principal;
import io.ringtail.server.session.Topic;
import io.ringtail.server.session.Transaction;
import io.ringtail.server.session.WatchedKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A job as JOBS and FORWARD carry it. Layouts: {@code docs/formats/node-protocol.md}. Pure. */
final class JobMessages {

    private static final int LEVEL_SIZE_MAX = 32;
    private static final int WATCHED_MAX = 1 << 20;
    private static final int ARGUMENTS_MAX = 1 << 20;

    private static final int TRANSACTION = 1;
    private static final int HAS_USER = 2;
    private static final int BRIEF_READ = 4;
    private static final int NO_TOUCH = 8;

    /** The user of scripts, if it is restricted. */
    record User(String name, String permissions) {}

    /** The requests are slices of the reader's array. */
    record Sent(
            boolean isTransaction,
            boolean isBriefRead,
            boolean noTouch,
            List<Request> requests,
            List<WatchedKey> watched,
            @Nullable User user) {}

    private JobMessages() {}

    /** Copies what is left of a message. */
    static byte[] rest(MessageReader in) {
        int size = in.remaining();
        int offset = in.skip(size);
        return Arrays.copyOfRange(in.array(), offset, offset + size);
    }

    static MessageWriter writeLevels(MessageWriter out, JobBatch.Client client) {
        return out.writeText(name(client.readLevel())).writeText(name(client.writeLevel()));
    }

    private static String name(@Nullable ConsistencyLevel level) {
        return level == null ? "" : level.name();
    }

    static @Nullable ConsistencyLevel readLevel(MessageReader in) {
        return SubmittedWrites.level(in.readText(LEVEL_SIZE_MAX));
    }

    static MessageWriter writeCaller(MessageWriter out, Job job) {
        return out.writeByte(job.caller().protocolVersion())
                .writeByte(job.caller().database());
    }

    static int readProtocolVersion(MessageReader in) {
        int version = in.readByte();
        if (version != 2 && version != 3) {
            throw new MalformedMessageException("forwarded for protocol " + version);
        }
        return version;
    }

    /** Writes a JOBS from its slot on, for a member of a version. */
    static void write(MessageWriter out, JobBatch batch, long nowMillis, int version) {
        writeLevels(out.writeVarint(batch.slot), batch.client).writeVarint(batch.jobs.size());
        for (int i = 0; i < batch.jobs.size(); i++) {
            write(writeCaller(out, batch.jobs.get(i)), batch.jobs.get(i), nowMillis, version);
        }
    }

    /** Writes the job from its flags on. */
    static void write(MessageWriter out, Job job, long nowMillis, int version) {
        QueuedTransaction queued = job.queued();
        boolean hasScripts = queued == null
                ? job.command().has(CommandFlag.SCRIPT)
                : queued.any(command -> command.has(CommandFlag.SCRIPT));
        Principal user =
                hasScripts && job.caller().isRestricted() ? job.caller().principal() : null;
        out.writeByte((queued == null ? 0 : TRANSACTION)
                | (user == null ? 0 : HAS_USER)
                | (job.isBriefRead() ? BRIEF_READ : 0)
                | (job.caller().noTouch() && version >= ProtocolVersion.FORWARDED_READS ? NO_TOUCH : 0));
        if (queued == null) {
            writeRequest(out.writeVarint(1), job.request());
            out.writeVarint(0);
        } else {
            writeTransaction(out, queued, nowMillis);
        }
        if (user != null) {
            for (String text : List.of(user.name(), user.permissions())) {
                out.writeBytes(Topic.bytes(text), 0, text.length());
            }
        }
    }

    private static void writeTransaction(MessageWriter out, QueuedTransaction queued, long nowMillis) {
        out.writeVarint(queued.count());
        for (int i = 0; i < queued.count(); i++) {
            writeRequest(out, queued.request(i));
        }
        out.writeVarint(queued.watched().size());
        for (WatchedKey each : queued.watched()) {
            WatchedKey key = each.asOf(nowMillis);
            out.writeByte(key.database())
                    .writeBytes(key.key(), 0, key.key().length)
                    .writeBoolean(key.live())
                    .writeLong(key.hlc())
                    .writeLong(key.actor())
                    .writeLong(key.expiryHlc());
        }
    }

    private static void writeRequest(MessageWriter out, Request request) {
        out.writeVarint(request.count());
        for (int i = 0; i < request.count(); i++) {
            out.writeBytes(request.array(), request.offset(i), request.size(i));
        }
    }

    /** Reads what {@link #write} wrote. */
    static Sent read(MessageReader in) {
        int flags = in.readVarint(TRANSACTION | HAS_USER | BRIEF_READ | NO_TOUCH);
        int count = in.readVarint(Transaction.MAX_COMMANDS);
        boolean isTransaction = (flags & TRANSACTION) != 0;
        if (!isTransaction && count != 1) {
            throw new MalformedMessageException(count + " requests forwarded as one");
        }
        List<Request> requests = new ArrayList<>(Math.min(count, 1024));
        for (int i = 0; i < count; i++) {
            requests.add(readRequest(in));
        }
        int watchedCount = in.readVarint(WATCHED_MAX);
        List<WatchedKey> watched = watchedCount == 0 ? List.of() : new ArrayList<>();
        for (int i = 0; i < watchedCount; i++) {
            watched.add(new WatchedKey(
                    in.readByte(),
                    in.readBytes(Key.MAX_USER_KEY_SIZE),
                    in.readBoolean(),
                    in.readLong(),
                    in.readLong(),
                    in.readLong()));
        }
        User user = (flags & HAS_USER) == 0
                ? null
                : new User(Topic.text(in.readBytes(in.remaining())), Topic.text(in.readBytes(in.remaining())));
        return new Sent(isTransaction, (flags & BRIEF_READ) != 0, (flags & NO_TOUCH) != 0, requests, watched, user);
    }

    private static Request readRequest(MessageReader in) {
        int count = in.readVarint(ARGUMENTS_MAX);
        if (count == 0 || count > in.remaining()) {
            throw new MalformedMessageException("a request of " + count + " arguments in " + in.remaining() + " bytes");
        }
        int[] offsets = new int[count];
        int[] sizes = new int[count];
        for (int i = 0; i < count; i++) {
            sizes[i] = in.readVarint(in.remaining());
            offsets[i] = in.skip(sizes[i]);
        }
        return Request.over(in.array(), offsets, sizes);
    }
}
