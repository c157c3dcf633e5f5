package io.ringtail.server.web;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.status.Shown;
import io.ringtail.server.web.UserReads.Read;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the console tells of a key besides its value. The names of the components are those of its JSON. A figure is
 * null if the user may not ask for it, or its command has failed. Immutable.
 *
 * @param name escaped, and cut if it is long
 * @param id see {@link KeyNames#id}
 * @param type the reply to {@code TYPE}
 * @param ttlMillis -1 if the key does not expire
 * @param bytes the reply to {@code MEMORY USAGE}
 */
record KeyFacts(
        String name,
        @Nullable String id,
        @Nullable String type,
        @Nullable Long ttlMillis,
        @Nullable Long bytes) {
    private static final int NAME_BYTES_MAX = 256;

    /** Begins the commands; the supplier waits for them. So the commands for many keys can run together. */
    static Supplier<KeyFacts> ask(UserReads reads, byte[] key) {
        CompletableFuture<byte[]> type = reads.maybeBegin(Read.TYPE, key);
        CompletableFuture<byte[]> ttl = reads.maybeBegin(Read.PTTL, key);
        CompletableFuture<byte[]> usage = reads.maybeBegin(Read.MEMORY_USAGE, key);
        return () -> new KeyFacts(
                Shown.beginning(key, NAME_BYTES_MAX),
                KeyNames.id(key),
                reads.await(type) instanceof Reply.SimpleString name ? name.text() : null,
                UserReads.number(reads.await(ttl)),
                UserReads.number(reads.await(usage)));
    }

    boolean isGone() {
        return "none".equals(type);
    }
}
