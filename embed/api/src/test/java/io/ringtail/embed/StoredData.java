package io.ringtail.embed;

import io.ringtail.protocol.client.BlockingClient;
import io.ringtail.protocol.client.Reply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/** What the stores under {@code src/test/resources/stored} were filled with, and what a node says of it. Stateless. */
final class StoredData {
    private static final int SHOWN_CHARACTERS_MAX = 60;
    private static final int DATABASES = 16;
    private static final int INODE_ELEMENTS = 4200;
    /** A keyspace that keeps siblings. */
    private static final String SIBLINGS = "cart:";

    private StoredData() {}

    /** Something of every kind. What is in a table afterwards has something over it in the log. */
    static void fill(BlockingClient client) throws IOException {
        fill(client, "table", 0);
        client.text("SET", "large", "x".repeat(200_000));
        // Too many for a header: each gets a record of its own.
        for (int i = 0; i < 140; i++) {
            client.text("HSET", "large:hash", "field:" + i, "value " + i);
            client.text("RPUSH", "large:list", "element " + i + (i == 9 ? " long".repeat(100) : ""));
            client.text("ZINCRBY", "large:zset", i + ".5", "member:" + i % 100);
            client.text("XADD", "large:stream", i + "-1", "field", "value " + i);
        }
        client.text("XGROUP", "CREATE", "large:stream", "group", "0");
        client.call("XREADGROUP", "GROUP", "group", "consumer", "COUNT", "3", "STREAMS", "large:stream", ">");
        fillModuleTypes(client, "table");
        // So many elements under a hash tag get an inode.
        String[] push = new String[2 + INODE_ELEMENTS];
        Arrays.setAll(push, i -> i == 0 ? "RPUSH" : i == 1 ? "{inode}first" : "e" + i % 10);
        client.text(push);
        client.text("SELECT", "5");
        client.text("SET", "cleared", "before");
        client.text("SELECT", "0");
        client.text("SAVE");
        client.text("SELECT", "5");
        client.text("FLUSHDB");
        client.text("SET", "kept", "after");
        client.text("SELECT", "0");
        fill(client, "log", 10);
        client.text("DEL", "table:string:3");
        client.text("DEL", "table:set:0");
        client.text("PERSIST", "table:expiring:1");
        client.text("SREM", "table:set:1", "member:2", "member:3");
        client.text("INCRBY", "table:count", "1000");
        client.text("DEL", "table:hash:0");
        client.text("HDEL", "table:hash:1", "field:4");
        client.text("HSET", "table:hash:1", "field:1", "changed");
        client.text("HDEL", "large:hash", "field:7");
        client.text("LTRIM", "large:list", "5", "30");
        client.text("LINSERT", "large:list", "AFTER", "element 7", "between");
        client.text("ZREMRANGEBYRANK", "large:zset", "5", "80");
        client.text("XTRIM", "large:stream", "MAXLEN", "20");
        // From log version 2 on these are patches of values that are not written again.
        client.text("APPEND", "large", "and more");
        client.text("SETRANGE", "large", "100000", "in the middle");
        client.text("SETBIT", "large", "87", "1");
        client.text("SETBIT", "bits", "70007", "1");
        fillModuleTypes(client, "log");
        client.text("RENAME", "{inode}first", "{inode}second");
        client.text("RPUSH", "{inode}second", "last");
        client.text("JSON.SET", "table:json:large", "$.items[7].n", "\"changed\"");
        client.text("JSON.DEL", "table:json:large", "$.items[9]");
        client.call("BF.ADD", "table:bloom", "later");
        client.call("CF.DEL", "table:cuckoo", "one");
        // These have files of their own.
        client.text("FUNCTION", "LOAD",
                "#!lua name=stored\nredis.register_function('answer', function() return 42 end)");
        client.text("ACL", "SETUSER", "reader", "on", ">password", "~table:*", "+@read");
    }

    /** JSON documents, of which the large one has an entry for each element, and a sketch of each kind. */
    private static void fillModuleTypes(BlockingClient client, String prefix) throws IOException {
        client.text("JSON.SET", prefix + ":json", "$", "{\"a\":[1,2.5,null,true],\"b\":{\"c\":\"\u00e9\"}}");
        String items = IntStream.range(0, 60)
                .mapToObj(i -> "{\"n\":" + i + ",\"text\":\"" + "x".repeat(30) + "\"}")
                .collect(Collectors.joining(","));
        String numbers = IntStream.range(0, 600).mapToObj(i -> "100" + i).collect(Collectors.joining(","));
        client.text("JSON.SET", prefix + ":json:large", "$", "{\"items\":[" + items + "],\"n\":[" + numbers + "]}");
        client.call("BF.MADD", prefix + ":bloom", "one", "two");
        client.call("CF.INSERT", prefix + ":cuckoo", "ITEMS", "one", "two");
        client.text("CMS.INITBYDIM", prefix + ":cms", "50", "3");
        client.call("CMS.INCRBY", prefix + ":cms", "one", "1", "two", "2");
        client.text("TOPK.RESERVE", prefix + ":topk", "2");
        client.call("TOPK.INCRBY", prefix + ":topk", "one", "1", "two", "2");
        client.text("TDIGEST.CREATE", prefix + ":tdigest");
        client.text("TDIGEST.ADD", prefix + ":tdigest", "1", "2", "3", "4.5", "9");
    }

    private static void fill(BlockingClient client, String prefix, int from) throws IOException {
        for (int i = from; i < from + 10; i++) {
            client.text("SET", prefix + ":string:" + i, ("value " + i + ' ').repeat(i * i));
            client.text("SET", prefix + ":expiring:" + i, "value " + i, "EXAT", Long.toString(4_102_444_800L + i));
            client.text("SADD", prefix + ":set:" + i % 3, "member:" + i, "member:" + (i + 1), "\u00e9\r\n\u0000" + i);
            client.text("HSET", prefix + ":hash:" + i % 3, "field:" + i, "value " + i, "empty", "");
            client.text("HINCRBY", prefix + ":sums", "field:" + i % 2, Integer.toString(i));
            client.text("INCRBY", prefix + ":count", Integer.toString(i));
            client.text("INCRBY", SIBLINGS + "count", Integer.toString(i));
            client.text("SELECT", Integer.toString(i % 4 + 1));
            client.text("SET", prefix + ":elsewhere:" + i, "value " + i);
            client.text("SELECT", "0");
        }
        client.text("EXPIREAT", prefix + ":set:2", "4102444800");
        client.text("EXPIREAT", prefix + ":hash:1", "4102444800");
        client.call("HEXPIREAT", prefix + ":hash:2", "4102444800", "FIELDS", "1", "empty");
        client.text("SET", SIBLINGS + prefix, "bread");
        String seen = text(((Reply.Array) client.call("RT.GET", SIBLINGS + prefix)).elements().getFirst());
        client.text("RT.SET", SIBLINGS + prefix, "bread, milk", "CONTEXT", seen);
        client.text("RT.SET", SIBLINGS + prefix, "bread, eggs", "CONTEXT", seen);
        client.text("SET", prefix + ":expired", "soon", "PX", "1");
        while (client.text("EXISTS", prefix + ":expired").equals("1")) {
            Thread.onSpinWait();
        }
    }

    /** A line for each key of each database, in order. */
    static List<String> describe(BlockingClient client) throws IOException {
        List<String> lines = new ArrayList<>();
        for (int database = 0; database < DATABASES; database++) {
            client.text("SELECT", Integer.toString(database));
            for (String key : texts(client.call("KEYS", "*"))) {
                String type = client.text("TYPE", key);
                String value = switch (type) {
                    case "string" -> client.text("GET", key);
                    case "set" -> String.join(" | ", texts(client.call("SMEMBERS", key)));
                    case "hash" -> fields(client, key);
                    case "list" -> nested(client.call("LRANGE", key, "0", "-1"));
                    case "zset" -> nested(client.call("ZRANGE", key, "0", "-1", "WITHSCORES"));
                    case "stream" -> nested(client.call("XINFO", "STREAM", key, "FULL", "COUNT", "0"));
                    case "ReJSON-RL" -> client.text("JSON.GET", key);
                    case "MBbloom--" -> nested(client.call("BF.MEXISTS", key, "one", "two", "later", "never"));
                    case "MBbloomCF" -> nested(client.call("CF.MEXISTS", key, "one", "two", "never"));
                    case "CMSk-TYPE" -> nested(client.call("CMS.QUERY", key, "one", "two", "never"));
                    case "TopK-TYPE" -> nested(client.call("TOPK.LIST", key, "WITHCOUNT"));
                    case "TDIS-TYPE" -> nested(client.call("TDIGEST.BYRANK", key, "0", "2", "4"));
                    default -> throw new IllegalStateException("how is a " + type + " read?");
                };
                String siblings = key.startsWith(SIBLINGS)
                        ? ", siblings " + ((Reply.Array) client.call("RT.GET", key)).elements().stream().skip(1).map(StoredData::text).sorted().toList()
                        : "";
                lines.add(database + " " + key + ": " + type + ", ends " + client.text("EXPIRETIME", key) + siblings + ", " + shown(value));
            }
        }
        if (client.call("FUNCTION", "LIST") instanceof Reply.Array libraries && !libraries.elements().isEmpty()) {
            lines.add("function: " + client.text("FCALL", "answer", "0"));
        }
        texts(client.call("ACL", "LIST")).stream().filter(user -> !user.startsWith("user default")).forEach(lines::add);
        return lines;
    }

    private static String fields(BlockingClient client, String key) throws IOException {
        List<String> fields = new ArrayList<>(List.of(client.text("HLEN", key)));
        for (String name : texts(client.call("HKEYS", key))) {
            Reply end = ((Reply.Array) client.call("HEXPIRETIME", key, "FIELDS", "1", name)).elements().getFirst();
            fields.add(name + "=" + client.text("HGET", key, name) + " ends " + ((Reply.Int) end).value());
        }
        return String.join(" | ", fields);
    }

    private static String shown(String value) {
        CRC32C crc = new CRC32C();
        crc.update(value.getBytes(StandardCharsets.UTF_8));
        String start = value.codePoints()
                .limit(SHOWN_CHARACTERS_MAX)
                .mapToObj(c -> c < ' ' ? "\\" + c : Character.toString(c))
                .collect(Collectors.joining());
        return value.length() + " characters " + Long.toHexString(crc.getValue()) + ": " + start.strip();
    }

    private static List<String> texts(Reply reply) {
        return ((Reply.Array) reply).elements().stream().map(StoredData::text).sorted().toList();
    }

    private static String text(Reply reply) {
        return ((Reply.Bulk) reply).text();
    }

    private static String nested(Reply reply) {
        return switch (reply) {
            case Reply.Array array -> array.elements().stream().map(StoredData::nested).toList().toString();
            case Reply.Int number -> Long.toString(number.value());
            case Reply.Bulk bulk -> text(bulk);
            default -> "nil";
        };
    }
}
