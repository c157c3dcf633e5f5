package io.ringtail.server.search.query;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.server.search.catalog.Indexes;
import java.util.Map;
import java.util.TreeMap;

/**
 * Asks whether a member has a version of the catalog, or a flush that voids one of the asker's indexes. Such a flush
 * reaches the catalog only later. Immutable.
 *
 * @param creations see {@link Indexes#oldestCreations}
 */
record CatalogQuestion(long version, Map<Integer, Long> creations) {
    static CatalogQuestion forVersion(long version) {
        return new CatalogQuestion(version, Map.of());
    }

    static CatalogQuestion forNewerThan(Indexes own) {
        return new CatalogQuestion(own.version() + 1, own.oldestCreations());
    }

    boolean isMetBy(Indexes indexes) {
        return indexes.version() >= version
                || creations.entrySet().stream().anyMatch(each -> indexes.isVoid(each.getKey(), each.getValue()));
    }

    void write(MessageWriter out, int protocolVersion) {
        out.writeLong(version);
        if (protocolVersion >= ProtocolVersion.FLUSHED_INDEXES) {
            creations.forEach((database, hlc) -> out.writeByte(database).writeLong(hlc));
        }
    }

    static CatalogQuestion read(MessageReader in) {
        long version = in.readLong();
        Map<Integer, Long> creations = new TreeMap<>();
        while (in.remaining() > 0) {
            creations.put(in.readByte(), in.readLong());
        }
        return new CatalogQuestion(version, creations);
    }
}
