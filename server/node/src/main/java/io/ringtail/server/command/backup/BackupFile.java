package io.ringtail.server.command.backup;

import io.ringtail.engine.StoreBackups.Item;
import java.util.Locale;

/** A table or a segment of a node, as far as a backup needs it. Immutable. */
public record BackupFile(long nodeId, boolean isTable, Item item) {
    /** Matches every {@link #name}. */
    public static final String NAME_PATTERN = "[0-9a-f-]{42}\\.(?:sst|rtl)";

    /** The name stays the same while a segment grows. */
    public String name() {
        return String.format(
                Locale.ROOT, "%012x-%012d-%016x.%s", nodeId, item.id(), item.mark(), isTable ? "sst" : "rtl");
    }

    public long size() {
        return item.size();
    }
}
