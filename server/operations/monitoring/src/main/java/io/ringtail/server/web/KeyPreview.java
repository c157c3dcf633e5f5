package io.ringtail.server.web;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.status.Shown;
import io.ringtail.server.web.UserReads.Read;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A key with the first part of its value, as escaped text. The names of the components are those of its JSON.
 * Immutable.
 *
 * @param length the bytes of a string, or the elements of a collection; null if unknown
 * @param text of a string or a JSON document
 * @param columns the titles of the cells in {@code rows}
 * @param rows the first elements of a collection
 * @param note why the value is not shown
 */
record KeyPreview(
        KeyFacts key,
        @Nullable Long length,
        @Nullable String text,
        List<String> columns,
        List<List<String>> rows,
        @Nullable String note) {
    private static final int TEXT_BYTES_MAX = 4096;

    static KeyPreview of(UserReads reads, byte[] name) {
        // The user is refused before anything tells whether the key exists.
        reads.check(Read.TYPE, name);
        if (!reads.mayList(name)) {
            reads.check(Read.GETRANGE, name, "0", "0");
        }
        String type = ((Reply.SimpleString) reads.run(Read.TYPE, name)).text();
        if (type.equals("none")) {
            throw new RefusedException(HttpResponseStatus.NOT_FOUND, "The key does not exist.");
        }
        KeyFacts key = KeyFacts.ask(reads, name).get();
        return switch (type) {
            case "string" -> string(reads, name, key);
            case "ReJSON-RL" -> document(reads, name, key);
            case "hash" -> collection(reads, name, key, Elements.HASH);
            case "set" -> collection(reads, name, key, Elements.SET);
            case "list" -> collection(reads, name, key, Elements.LIST);
            case "zset" -> collection(reads, name, key, Elements.SORTED_SET);
            case "stream" -> collection(reads, name, key, Elements.STREAM);
            default -> without(key, null, "A value of this type has nothing to show as text.");
        };
    }

    private static KeyPreview string(UserReads reads, byte[] name, KeyFacts key) {
        // The range includes its end. The extra byte tells whether the value goes on.
        Reply first = reads.run(Read.GETRANGE, name, "0", Integer.toString(TEXT_BYTES_MAX));
        return text(key, UserReads.number(reads.await(reads.maybeBegin(Read.STRLEN, name))), first);
    }

    /** No command reads a part of a document without knowing its shape. */
    private static KeyPreview document(UserReads reads, byte[] name, KeyFacts key) {
        Long bytes = key.bytes();
        return bytes == null || bytes > Elements.READ_BYTES_MAX
                ? without(key, null, "The document is too large to show, or its size is not known.")
                : text(key, null, reads.run(Read.JSON_GET, name));
    }

    private static KeyPreview collection(UserReads reads, byte[] name, KeyFacts key, Elements elements) {
        Long length = UserReads.number(reads.await(reads.maybeBegin(elements.length, name)));
        Long bytes = key.bytes();
        if (bytes != null && length != null && bytes / Math.max(1, length) > Elements.READ_BYTES_MAX) {
            return without(key, length, "The elements are too large to show.");
        }
        boolean isSmall = bytes != null && bytes <= Elements.READ_BYTES_MAX;
        return new KeyPreview(key, length, null, elements.columns, elements.first(reads, name, isSmall), null);
    }

    private static KeyPreview text(KeyFacts key, @Nullable Long length, Reply value) {
        return value instanceof Reply.Bulk bulk
                ? new KeyPreview(key, length, Shown.value(bulk.bytes(), TEXT_BYTES_MAX), List.of(), List.of(), null)
                : without(key, null, "The key has just been deleted.");
    }

    private static KeyPreview without(KeyFacts key, @Nullable Long length, String note) {
        return new KeyPreview(key, length, null, List.of(), List.of(), note);
    }
}
