package io.ringtail.server.command.data;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.protocol.DoubleText;
import io.ringtail.server.collection.ModuleTree;
import io.ringtail.server.collection.OpenList;
import io.ringtail.server.collection.OpenSortedSet;
import io.ringtail.server.collection.OpenStream;
import io.ringtail.server.command.Call;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;

/**
 * {@code DEBUG DIGEST-VALUE}: the 20 bytes that Redis 7.2 and later compute of a value's type and content, and of
 * whether it expires. Parts without an order are added by XOR of their SHA-1. After a part with an order the sum is
 * hashed. Made for one command; confined to its thread.
 */
public final class ValueDigest {
    private static final int SIZE = 20;
    private static final byte[] KEY_EXPIRES = "!!expire!!".getBytes(US_ASCII);
    private static final byte[] FIELD_EXPIRES = "!!hexpire!!".getBytes(US_ASCII);

    /** By Redis' numbers. */
    private static final List<String> TYPES = List.of("string", "list", "set", "zset", "hash", "module", "stream");

    private final Call call;
    private final MessageDigest sha1;

    private ValueDigest(Call call) {
        this.call = call;
        try {
            sha1 = MessageDigest.getInstance("SHA-1");
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every Java has SHA-1", e);
        }
    }

    public static void answer(Call call) {
        ValueDigest digests = new ValueDigest(call);
        call.reply().arrayHeader(call.count() - 2);
        for (int i = 2; i < call.count(); i++) {
            call.reply().simpleString(HexFormat.of().formatHex(digests.of(call.key(i))));
        }
    }

    private byte[] of(Key key) {
        byte[] sum = new byte[SIZE];
        Record record = call.record();
        if (!call.data().read(key, record)) {
            return sum;
        }
        String type = KeyCommands.typeOf(record);
        append(sum, new byte[] {0, 0, 0, (byte) TYPES.indexOf(TYPES.contains(type) ? type : "module")});
        OpenTree tree = WholeTrees.open(call, key);
        if (tree instanceof ModuleTree ofModule) {
            append(sum, type.getBytes(US_ASCII));
            ofModule.digest(part -> append(sum, part));
        } else if (tree != null) {
            for (long rank = 0; rank < tree.size(); rank++) {
                addEntry(sum, tree, rank);
            }
        } else if (record.showsCollection()) {
            addElements(sum, key, Objects.requireNonNull(record.collectionType()));
        } else {
            append(sum, record.value());
        }
        if (record.expireAtMillis() != 0) {
            add(sum, KEY_EXPIRES);
        }
        return sum;
    }

    private void addEntry(byte[] sum, OpenTree tree, long rank) {
        if (tree instanceof OpenStream stream) {
            append(sum, stream.idAt(rank).toString().replace('-', '.').getBytes(US_ASCII));
            stream.fieldsAt(rank).forEach(field -> append(sum, field));
        } else if (tree instanceof OpenSortedSet set) {
            add(sum, pair(set.at(rank).member(), DoubleText.shortest(set.score()).getBytes(US_ASCII)));
        } else {
            append(sum, ((OpenList) tree).at(rank).value());
        }
    }

    private void addElements(byte[] sum, Key key, CollectionType type) {
        OpenCollection elements = call.collection();
        boolean ignored = call.open(elements, key, type);
        elements.forEach((names, nameOffset, nameSize, values, offset, size) -> {
            byte[] name = Arrays.copyOfRange(names, nameOffset, nameOffset + nameSize);
            byte[] element = type.hasValues() ? pair(name, Arrays.copyOfRange(values, offset, offset + size)) : name;
            if (type.hasValues() && elements.endMillis() != 0) {
                add(element, FIELD_EXPIRES);
            }
            add(sum, element);
        });
    }

    private byte[] pair(byte[] first, byte[] second) {
        byte[] sum = new byte[SIZE];
        append(sum, first);
        append(sum, second);
        return sum;
    }

    private void add(byte[] sum, byte[] part) {
        byte[] hash = sha1.digest(part);
        for (int i = 0; i < SIZE; i++) {
            sum[i] ^= hash[i];
        }
    }

    private void append(byte[] sum, byte[] part) {
        add(sum, part);
        System.arraycopy(sha1.digest(sum), 0, sum, 0, SIZE);
    }
}
