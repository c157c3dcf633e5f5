package io.ringtail.server.command.service;

import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.engine.record.Key;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTraits;
import io.ringtail.server.command.KeyPositions;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The sizes of the keyspaces that have a quota, as this node last heard them, and the writes that are refused for it.
 * Safe for concurrent use.
 */
public final class Quotas {
    /** Redis refuses these at its {@code maxmemory}. Here they pass, because expiry makes a keyspace smaller. */
    private static final Set<String> EXPIRING = Set.of("hexpire", "hpexpire", "hexpireat", "hpexpireat");
    /** Within a keyspace, data may move to a longer name of up to this size. */
    private static final int SHORT_KEY_BYTES = 64;

    /** These may carry data from one keyspace into another, or to a longer name. */
    private static final Set<String> MOVING = Set.of("rename", "renamenx", "smove");

    /** @param bytes of one copy of the keyspace, in the whole cluster */
    public record Use(String prefix, long bytes, long quotaBytes) {
        public boolean isExceeded() {
            return quotaBytes > 0 && bytes > quotaBytes;
        }
    }

    private final DataSource data;
    private volatile Map<String, Long> bytesByPrefix = Map.of();
    private volatile boolean isAnyExceeded;

    public Quotas(DataSource data) {
        this.data = data;
    }

    /** Takes the sizes of all keyspaces that have a quota. Only one thread calls it. */
    public void measured(Map<String, Long> sizes) {
        bytesByPrefix = Map.copyOf(sizes);
        isAnyExceeded = uses().stream().anyMatch(Use::isExceeded);
    }

    /** It costs one volatile read. */
    public boolean isAnyExceeded() {
        return isAnyExceeded;
    }

    /** A keyspace that has not been measured yet counts as empty. */
    public List<Use> uses() {
        ClusterView cluster = data.cluster();
        List<Keyspace> all =
                cluster == null ? List.of() : cluster.node().ring().topology().keyspaces();
        return all.stream().filter(Keyspace::hasQuota).map(this::use).toList();
    }

    private Use use(Keyspace keyspace) {
        return new Use(keyspace.prefix(), bytesByPrefix.getOrDefault(keyspace.prefix(), 0L), keyspace.quotaBytes());
    }

    /** The error for a request that adds to a keyspace over its quota; null for any other request. */
    public @Nullable String refusal(Command command, Request request) {
        if (!isAnyExceeded) {
            return null;
        }
        for (Keyspace keyspace : growing(ring(), command, request)) {
            if (refusal(keyspace) instanceof String refusal) {
                return refusal;
            }
        }
        return null;
    }

    /** The same for adding to one key. */
    public @Nullable String refusal(Key key) {
        return isAnyExceeded ? refusal(ring().keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize())) : null;
    }

    private @Nullable String refusal(Keyspace keyspace) {
        return use(keyspace).isExceeded()
                ? "OOM the keyspace '" + escaped(keyspace.prefix().getBytes(StandardCharsets.UTF_8))
                        + "' is over its quota of " + keyspace.quotaBytes() + " bytes"
                : null;
    }

    /** The quota is that of the current topology, so a higher quota lets writes in at once. */
    private Ring ring() {
        return Objects.requireNonNull(data.cluster()).node().ring();
    }

    private static List<Keyspace> growing(Ring ring, Command command, Request request) {
        if (MOVING.contains(command.fullName())) {
            Keyspace target = keyspace(ring, request, 2);
            boolean isShort = request.size(2) <= Math.max(request.size(1), SHORT_KEY_BYTES);
            return isShort && target.equals(keyspace(ring, request, 1)) ? List.of() : List.of(target);
        }
        if (!command.has(CommandFlag.DENYOOM) || EXPIRING.contains(command.fullName())) {
            return List.of();
        }
        List<Keyspace> growing = new ArrayList<>();
        CommandTraits traits = CommandTraits.of(command);
        KeyPositions.forEach(command, request, index -> {
            List<String> done = traits.doneTo(command, request, index);
            boolean mayRewrite = done.contains("RW") && !done.contains("delete");
            if (mayRewrite || done.contains("insert") || done.contains("update")) {
                growing.add(keyspace(ring, request, index));
            }
        });
        return growing;
    }

    private static Keyspace keyspace(Ring ring, Request request, int index) {
        return ring.keyspace(request.array(), request.offset(index), request.size(index));
    }

    /** A prefix or a user's name in ASCII that cannot end a line, a quotation or a field of {@code INFO}. */
    public static String escaped(byte[] name) {
        StringBuilder text = new StringBuilder();
        for (byte each : name) {
            if (each > ' ' && each <= '~' && "\\'\",=".indexOf(each) < 0) {
                text.append((char) each);
            } else {
                text.append("\\x").append(HexFormat.of().toHexDigits(each));
            }
        }
        return text.toString();
    }
}
