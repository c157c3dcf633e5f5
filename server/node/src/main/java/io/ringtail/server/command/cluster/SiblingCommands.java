package io.ringtail.server.command.cluster;

import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.FAST;
import static io.ringtail.server.command.CommandFlag.READONLY;
import static io.ringtail.server.command.CommandFlag.WRITE;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.engine.record.Causal;
import io.ringtail.engine.record.Context;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Sibling;
import io.ringtail.engine.record.VersionVector;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyEvent;
import io.ringtail.server.command.data.ExpireTime;
import io.ringtail.server.command.service.Fields;
import io.ringtail.server.command.service.NodeIds;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.config.Settings;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Conflicts in the client's hands: {@code RT.GET} with all siblings, {@code RT.SET} and {@code RT.DEL} in place of
 * those that were seen, {@code RT.SIBLINGS} and {@code RT.CLOCK} to look. Stateless but for the services; each handler
 * is confined to the thread that runs its call.
 */
public record SiblingCommands(Services services) {
    private static final String GROUP = "ringtail";
    private static final String SINCE = "0.1.0";
    private static final int NODE_SHIFT = 16;

    public static void register(CommandTable table, Services services) {
        SiblingCommands commands = new SiblingCommands(services);
        table.add("rt.get", 2, commands::get)
                .flags(READONLY, FAST)
                .keys(1, 1, 1)
                .docs(GROUP, SINCE, "O(N), N siblings", "Reads all values that a key has, and the context to write in their place with.", "key");
        table.add("rt.set", -3, commands::set)
                .flags(WRITE, DENYOOM, FAST)
                .keys(1, 1, 1)
                .docs(GROUP, SINCE, "O(N), N siblings", "Stores a value in place of those that a context has seen, or of all.",
                        "key value [CONTEXT context] [EX seconds|PX milliseconds|EXAT unix-time-seconds|PXAT unix-time-milliseconds]");
        table.add("rt.del", -2, commands::del)
                .flags(WRITE, FAST)
                .keys(1, 1, 1)
                .docs(GROUP, SINCE, "O(N), N siblings", "Deletes the values that a context has seen, or all.", "key [CONTEXT context]");
        table.add("rt.siblings", 2, commands::siblings)
                .flags(READONLY)
                .keys(1, 1, 1)
                .docs(GROUP, SINCE, "O(N), N siblings", "Tells when and where each of a key's siblings was written.", "key");
        table.add("rt.clock", 2, commands::clock)
                .flags(READONLY)
                .keys(1, 1, 1)
                .docs(GROUP, SINCE, "O(N), N actors", "Tells which writes of a key are known.", "key");
    }

    private ContextToken tokens() {
        ClusterNode node = NodeIds.member(services);
        return new ContextToken(
                services.configuration().text(Settings.CLUSTER_SECRET), node.ring().topology().clusterId());
    }

    /** A context may be older than a change of the cluster's secret. */
    private Context read(Key key, byte[] token) {
        try {
            return tokens().read(key, token);
        } catch (CommandException e) {
            List<String> secrets = services.security().clusterSecrets();
            if (secrets.size() == 1) {
                throw e;
            }
            long clusterId = NodeIds.member(services).ring().topology().clusterId();
            return new ContextToken(secrets.getLast(), clusterId).read(key, token);
        }
    }

    private void get(Call call) {
        Key key = call.key(1);
        Record record = call.record();
        ReplyWriter reply = call.reply();
        if (!call.readString(key, record)) {
            reply.nullArray();
            return;
        }
        byte[] context = tokens().write(key, new Context().of(record));
        long now = call.data().nowMillis();
        int values = countValues(record, now);
        if (reply.protocolVersion() == 3) {
            reply.mapHeader(2);
            reply.bulk("context");
            reply.bulk(context);
            reply.bulk("values");
            reply.arrayHeader(values);
        } else {
            reply.arrayHeader(1 + values);
            reply.bulk(context);
        }
        // What a plain reader sees comes first; of a counter that is the number, counts included.
        reply.bulk(record.valueArray(), record.valueOffset(), record.valueSize());
        if (values > 1) {
            Causal causal = record.causal();
            for (int i = shown(causal, now) + 1; i < causal.siblingCount(); i++) {
                if (isValue(causal, i, now)) {
                    Sibling sibling = causal.sibling(i);
                    reply.bulk(sibling.valueArray(), sibling.valueOffset(), sibling.valueSize());
                }
            }
        }
    }

    private static int countValues(Record record, long now) {
        if (!record.isCausal()) {
            return 1;
        }
        int live = 0;
        for (int i = 0; i < record.causal().siblingCount(); i++) {
            live += isValue(record.causal(), i, now) ? 1 : 0;
        }
        // Something was counted upon what is deleted: a number all the same.
        return Math.max(1, live);
    }

    /** The first that is live, which a plain reader sees. */
    private static int shown(Causal causal, long now) {
        int shown = 0;
        while (!isValue(causal, shown, now)) {
            shown++;
        }
        return shown;
    }

    /** Whether it is there to be read: a set's beginning beside a value is none. */
    private static boolean isValue(Causal causal, int index, long now) {
        return causal.isLive(index, now) && !causal.sibling(index).isCollection();
    }

    private void set(Call call) {
        Key key = call.key(1);
        checkKeepsSiblings(call, key);
        Context seen = null;
        long expireAtMillis = 0;
        for (int i = 3; i < call.count(); i += 2) {
            if (i + 1 == call.count()) {
                throw CommandException.SYNTAX;
            }
            if (call.is(i, "CONTEXT") && seen == null) {
                seen = read(key, call.bytes(i + 1));
            } else if (ExpireTime.isNamed(call, i) && expireAtMillis == 0) {
                expireAtMillis = ExpireTime.ofNamed(call, i, "rt.set");
            } else {
                throw CommandException.SYNTAX;
            }
        }
        call.elements().writeBackTree(key);
        call.data().write(key, call.request().array(), call.request().offset(2), call.request().size(2), expireAtMillis, seen);
        call.changed(KeyEvent.SET, 1);
        call.reply().ok();
    }

    private void del(Call call) {
        Key key = call.key(1);
        checkKeepsSiblings(call, key);
        if (call.count() != 2 && !(call.count() == 4 && call.is(2, "CONTEXT"))) {
            throw CommandException.SYNTAX;
        }
        @Nullable Context seen = call.count() == 4 ? read(key, call.bytes(3)) : null;
        Record record = call.record();
        boolean found = call.data().read(key, record);
        if (found) {
            call.elements().writeBackTree(key);
            call.data().delete(key, seen);
            call.changed(KeyEvent.DEL, 1);
        }
        call.reply().integer(found ? 1 : 0);
    }

    private static void checkKeepsSiblings(Call call, Key key) {
        if (!call.data().keepsSiblings(key)) {
            throw new CommandException("ERR of this key the last writer wins: SET and DEL are for it, or RT.KEYSPACE SET prefix conflict siblings");
        }
    }

    private void siblings(Call call) {
        Record record = call.record();
        boolean live = call.data().read(call.key(1), record);
        ReplyWriter reply = call.reply();
        if (!record.isCausal()) {
            if (!record.hasValue()) {
                reply.arrayHeader(0);
                return;
            }
            reply.arrayHeader(1);
            tell(reply, record.hlc(), record.actor(), record.valueSize(), !live, record.expireAtMillis());
            return;
        }
        Causal causal = record.causal();
        long now = call.data().nowMillis();
        reply.arrayHeader(causal.siblingCount());
        for (int i = 0; i < causal.siblingCount(); i++) {
            Sibling sibling = causal.sibling(i);
            tell(reply, sibling.hlc(), sibling.actor(), sibling.valueSize(), !causal.isLive(i, now), causal.endMillis(i));
        }
    }

    private static void tell(ReplyWriter reply, long hlc, long actor, int size, boolean deleted, long endMillis) {
        new Fields()
                .add("dot", dot(hlc, actor))
                .add("time", hlc >>> NODE_SHIFT)
                .add("node", NodeIds.name(actor >>> NODE_SHIFT))
                .add("size", size)
                .add("deleted", deleted ? 1 : 0)
                .add("ends", endMillis)
                .writeTo(reply);
    }

    private void clock(Call call) {
        Key key = call.key(1);
        Record record = call.record();
        boolean ignored = call.data().read(key, record);
        Context context = new Context().of(record);
        VersionVector vector = context.vector();
        List<String> known =
                IntStream.range(0, vector.size()).mapToObj(i -> dot(vector.hlc(i), vector.actor(i))).toList();
        new Fields()
                .add("context", tokens().write(key, context))
                .add("floor", context.hasFloor() ? dot(context.floorHlc(), context.floorActor()) : null)
                .add("known", known)
                .writeTo(call.reply());
    }

    /** As {@code RT.TRACE} writes versions, in one word. */
    private static String dot(long hlc, long actor) {
        return String.format(Locale.ROOT, "%016x@%016x", hlc, actor);
    }
}
