package io.ringtail.server.psync;

import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.service.Arguments;
import io.ringtail.server.command.service.NodeIds;
import io.ringtail.server.migration.ExportTarget;
import io.ringtail.server.session.Session;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** What a client has announced with {@code REPLCONF}, before it asks to follow. Confined to the client's loop. */
final class Handshake {

    /** What the client wants: of the snapshot, and after it. */
    record Extent(boolean hasKeys, boolean hasFunctions, boolean hasChanges) {}

    private static final ExportTarget OLDEST = ExportTarget.parse("redis-7.0");

    private int listeningPort;
    private Extent extent = new Extent(true, true, true);
    private boolean isRingtail;
    private boolean isRedis8;
    private @Nullable ExportTarget valkey;

    /** Takes one option and its value. */
    void read(Call call, int index) {
        switch (call.quoted(index).toLowerCase(Locale.ROOT)) {
            case "listening-port" ->
                listeningPort = Arguments.between(call, index + 1, 0, 65_535, "ERR value is out of range");
            case "capa" -> {
                isRingtail |= call.is(index + 1, "RINGTAIL");
                isRedis8 |= call.is(index + 1, "RDB-CHANNEL-REPL");
            }
            case "version" -> valkey = valkeyOf(call.quoted(index + 1));
            case "rdb-only" -> {
                boolean isSo = Arguments.between(call, index + 1, 0, 1, "ERR value is out of range") == 1;
                extent = new Extent(extent.hasKeys, extent.hasFunctions, !isSo);
            }
            case "rdb-filter-only" -> {
                boolean hasFunctions = call.is(index + 1, "FUNCTIONS");
                if (!hasFunctions && call.request().size(index + 1) > 0) {
                    throw new CommandException("ERR Unsupported rdb-filter-only option: " + call.quoted(index + 1));
                }
                extent = new Extent(false, hasFunctions, extent.hasChanges && !hasFunctions);
            }
            case "ip-address", "rdb-no-compress", "rdb-no-checksum" -> {}
            default -> throw new CommandException("ERR Unrecognized REPLCONF option: " + call.quoted(index));
        }
    }

    private static ExportTarget valkeyOf(String version) {
        try {
            return ExportTarget.parse("valkey-" + version);
        } catch (IllegalArgumentException e) {
            throw new CommandException("ERR Unrecognized version format: " + version);
        }
    }

    Extent extent() {
        return extent;
    }

    /** The same over all connections of one replica. */
    String address(Session session) {
        return NodeIds.host(session.peer()) + ":" + listeningPort;
    }

    /**
     * Redis does not announce its version. A replica refuses for ever a snapshot that is too new, so the oldest version
     * is assumed.
     */
    ExportTarget target(String configured) {
        if (isRingtail) {
            return ExportTarget.parse("ringtail");
        } else if (!configured.equals("auto")) {
            return ExportTarget.parse(configured);
        } else if (valkey != null) {
            return valkey;
        }
        ExportTarget assumed = isRedis8 || !extent.hasChanges ? ExportTarget.UNKNOWN : OLDEST;
        return new ExportTarget(null, assumed.fieldExpiry(), isRedis8, false, false);
    }
}
