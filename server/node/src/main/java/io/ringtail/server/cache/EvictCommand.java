package io.ringtail.server.cache;

import static io.ringtail.server.command.CommandFlag.ADMIN;
import static io.ringtail.server.command.CommandFlag.WRITE;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ringtail.cluster.topology.Eviction;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyEvent;
import io.ringtail.server.command.service.NodeIds;
import io.ringtail.server.command.service.OwnShare;
import io.ringtail.server.command.service.Services;

/**
 * {@code RT.EVICT}: a {@code DEL} that looks again whether the key may go. The key was chosen from one replica a moment
 * ago, and a client may have written it since, or taken its expiry away. Stateless.
 */
public final class EvictCommand {
    private static final byte[] NAME = "rt.evict".getBytes(US_ASCII);

    private EvictCommand() {}

    public static void register(CommandTable table, Services services) {
        table.add("rt.evict", 3, call -> evict(call, services))
                .flags(WRITE, ADMIN, CommandFlag.NOSCRIPT)
                .keys(1, 1, 1)
                .docs("ringtail", "0.1.0", "O(1)", "Evicts a key of a cache, unless it is newer.", "key time");
    }

    static Request request(Candidate candidate) {
        return Request.of(NAME, candidate.name, Long.toString(candidate.hlc).getBytes(US_ASCII));
    }

    private static void evict(Call call, Services services) {
        long hlc = call.integer(2);
        Key key = call.key(1);
        Record record = call.record();
        Eviction eviction = OwnShare.of(NodeIds.member(services)).keyspace(key).eviction();
        boolean goes = call.data().read(key, record, ValuePart.NONE)
                && record.maxHlc() <= hlc
                && eviction.mayEvict(record.expireAtMillis());
        if (goes) {
            call.data().deleteFound(key, record);
            call.changed(KeyEvent.EVICTED, 1);
        }
        call.reply().integer(goes ? 1 : 0);
    }
}
