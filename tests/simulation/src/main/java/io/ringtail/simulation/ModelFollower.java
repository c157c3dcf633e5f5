package io.ringtail.simulation;

import io.netty.buffer.Unpooled;
import io.ringtail.cluster.topology.IndexEntry;
import io.ringtail.protocol.ProtocolException;
import io.ringtail.protocol.client.Reply;
import io.ringtail.protocol.client.ReplyDecoder;
import io.ringtail.protocol.client.ReplyLimits;
import io.ringtail.server.command.dump.DumpPayload;
import io.ringtail.server.command.dump.RdbFile;
import io.ringtail.server.command.dump.RdbInput;
import io.ringtail.server.command.dump.Rebuilding;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A replica as Redis is one. It has no groups of streams. Confined to the world's thread. */
final class ModelFollower {

    private static final Pattern GREETING = Pattern.compile("\\s*\\+(?:CONTINUE|FULLRESYNC (\\w+) 0\\s+\\$(\\d+))\r\n");

    private static final String STAGING_PREFIX = "ringtail-staging-";

    /** A field or a member is its name, a blank and its value. A string is one element. */
    private final Map<String, List<String>> byKey = new TreeMap<>();

    private ReplyDecoder decoder = new ReplyDecoder(ReplyLimits.DEFAULT);
    private String history = "?";
    private long offset;

    /** Null once commands come. */
    private @Nullable String beginning = "";

    /** Returns the request for a new link. */
    String connect() {
        beginning = "";
        return "PSYNC " + history + " " + (offset + 1) + "\r\nREPLCONF ACK 0\r\n";
    }

    List<String> elements(String key) {
        return byKey.getOrDefault(key, List.of());
    }

    boolean hasStagingKey() {
        return byKey.keySet().stream().anyMatch(key -> key.startsWith(STAGING_PREFIX));
    }

    /** Returns false if the node has refused. */
    boolean take(byte[] bytes) {
        try {
            if (beginning != null) {
                return greet(beginning + IndexEntry.text(bytes));
            }
            offset += bytes.length;
            decoder.feed(Unpooled.wrappedBuffer(bytes));
            while (decoder.next() instanceof Reply.Array(List<Reply> words)) {
                apply(words.stream().map(word -> ((Reply.Bulk) word).bytes()).toList());
            }
            return true;
        } catch (IOException | ProtocolException e) {
            throw new IllegalStateException("a follower cannot read what it is sent", e);
        }
    }

    private boolean greet(String text) throws IOException {
        beginning = text;
        Matcher greeting = GREETING.matcher(text);
        if (!greeting.lookingAt()) {
            return !text.contains("-");
        }
        int end = greeting.end() + (greeting.group(2) == null ? 0 : Integer.parseInt(greeting.group(2)));
        if (text.length() < end) {
            return true;
        }
        if (end > greeting.end()) {
            history = greeting.group(1);
            offset = 0;
            decoder = new ReplyDecoder(ReplyLimits.DEFAULT);
            byKey.clear();
            InputStream file = new ByteArrayInputStream(IndexEntry.bytes(text.substring(greeting.end(), end)));
            RdbFile.read(new RdbInput(file, "the snapshot"), new RdbFile.Visitor() {
                @Override
                public void key(byte[] key, long endMillis, byte[] payload) {
                    restore(key, payload);
                }
            });
        }
        beginning = null;
        return take(IndexEntry.bytes(text.substring(end)));
    }

    private void restore(byte[] key, byte[] payload) {
        byKey.remove(IndexEntry.text(key));
        if (Rebuilding.isCollection(payload)) {
            Rebuilding.of(key, payload, command -> {
                // That would be the groups of a stream.
                if (!IndexEntry.text(command.getFirst()).equals("RESTORE")) {
                    apply(command);
                }
            });
        } else {
            DumpPayload string = DumpPayload.parse(payload, 0, payload.length, _ -> {});
            setRange(
                    IndexEntry.text(key),
                    0,
                    Arrays.copyOfRange(string.array(), string.offset(), string.offset() + string.size()));
        }
    }

    private void setRange(String key, int at, byte[] bytes) {
        byte[] former = IndexEntry.bytes(String.join("", elements(key)));
        byte[] value = Arrays.copyOf(former, Math.max(former.length, at + bytes.length));
        System.arraycopy(bytes, 0, value, at, bytes.length);
        byKey.put(key, List.of(IndexEntry.text(value)));
    }

    private void checkNotTorn() {
        for (String value : elements(FollowerClients.PREFIX + "t")) {
            if (value.charAt(0) != value.charAt(FollowerClients.TWIN_OFFSET)) {
                throw new IllegalStateException("a follower shows a torn string");
            }
        }
    }

    private void apply(List<byte[]> command) {
        List<String> words = command.stream().map(IndexEntry::text).toList();
        if (words.getFirst().equals("EXEC")) {
            checkNotTorn();
        }
        if (words.size() < 2
                || !(words.get(1).startsWith(FollowerClients.PREFIX)
                        || words.get(1).startsWith(STAGING_PREFIX))) {
            return;
        }
        List<String> held = byKey.computeIfAbsent(words.get(1), _ -> new ArrayList<>());
        List<String> rest = words.subList(2, words.size());
        switch (words.getFirst()) {
            case "RESTORE" -> restore(command.get(1), command.get(3));
            case "UNLINK" -> byKey.remove(words.get(1));
            case "RENAME" -> byKey.put(rest.getFirst(), Objects.requireNonNull(byKey.remove(words.get(1))));
            case "SETRANGE" -> setRange(words.get(1), Integer.parseInt(rest.getFirst()), command.get(3));
            case "HDEL", "ZREM", "XDEL" -> rest.forEach(name -> held.removeIf(each -> each.startsWith(name + " ")));
            case "HSET", "ZADD" -> {
                for (int i = words.getFirst().equals("HSET") ? 0 : 1; i < rest.size(); i += 2) {
                    String name = rest.get(i) + " ";
                    held.removeIf(each -> each.startsWith(name));
                    held.add(name + rest.get(i ^ 1));
                }
                held.sort(null);
            }
            case "SREM" -> held.removeAll(rest);
            case "SADD" -> {
                held.removeAll(rest);
                held.addAll(rest);
                held.sort(null);
            }
            case "XADD" -> held.add(String.join(" ", rest));
            case "XTRIM" ->
                held.subList(0, held.size() - Integer.parseInt(rest.getLast())).clear();
            case "XSETID" -> {}
            case "RPUSH" -> held.addAll(rest);
            case "LPUSH" -> held.addAll(0, rest.reversed());
            case "LSET" -> held.set(Integer.parseInt(rest.getFirst()), rest.getLast());
            case "LINSERT" -> held.add(held.indexOf(rest.get(1)) + 1, rest.getLast());
            case "LREM" -> held.removeIf(rest.getLast()::equals);
            case "LTRIM" -> {
                held.subList(Math.floorMod(Integer.parseInt(rest.getLast()), held.size()) + 1, held.size())
                        .clear();
                held.subList(0, Integer.parseInt(rest.getFirst())).clear();
            }
            // A replica waits to be told that a key has expired.
            case "PEXPIRE", "PEXPIREAT", "PERSIST" -> {}
            default -> throw new IllegalStateException("a follower is sent " + words);
        }
    }
}
