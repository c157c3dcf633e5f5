package io.ringtail.bench.load;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.local.Answer;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** One reply to {@code INFO}, from Ringtail or from a peer. Immutable. */
public record Info(Map<String, String> fields) {
    public static Info of(ServerUnderTest server) throws IOException {
        if (!(server.request("INFO") instanceof Reply.Bulk bulk)) {
            throw new IOException(server.name() + " does not answer INFO");
        }
        return new Info(Answer.fields(bulk.text()));
    }

    /** The product and its version. Every product also claims a version of Redis, so that name is tried last. */
    public String version() {
        for (String product : List.of("Ringtail", "Valkey", "Kvrocks", "Redis")) {
            String version = fields.get(product.toLowerCase(Locale.ROOT) + "_version");
            if (version != null) {
                return product + " " + version;
            }
        }
        return "an unknown version";
    }

    public boolean isRingtail() {
        return fields.containsKey("ringtail_version");
    }

    public boolean lacksLeaders() {
        return !fields.getOrDefault("cluster_partitions_leaderless", "0").equals("0");
    }

    /** The bytes that the server has logged since {@code before}; NaN when the two replies do not tell. */
    public double loggedBytesSince(Info before) {
        if (!isRingtail()) {
            // Redis keeps its log in a buffer while a sync is under way.
            return growth("aof_current_size", before) + growth("aof_buffer_length", before);
        }
        double logged = growth("log_written_bytes", before);
        if (!Double.isNaN(logged)) {
            return logged;
        }
        // An earlier release adds the bytes of a table to the same count, at the end of a flush or a compaction.
        boolean wroteTables = growth("rdb_saves", before) + growth("compactions", before) > 0;
        return wroteTables ? Double.NaN : growth("disk_written_bytes", before);
    }

    /** NaN when the server has no such field. */
    public double number(String field) {
        return Double.parseDouble(fields.getOrDefault(field, "NaN"));
    }

    public double growth(String field, Info before) {
        return number(field) - before.number(field);
    }
}
