package io.ringtail.simulation;

import io.ringtail.protocol.client.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The commands by which each type of collection plays a set of members that are added once. Pure. */
public enum CollectionCommands {
    SET,
    /** Each member is a field whose value is its name. */
    HASH,
    LIST,
    SORTED_SET,
    /** Single members are not removed: two nodes may give their entries one id, and XDEL would remove both. */
    STREAM;

    public static CollectionCommands of(long seed, String key) {
        return values()[
                Math.floorMod(
                        Long.hashCode(seed * 0x9E3779B97F4A7C15L) + key.charAt(key.length() - 1), values().length)];
    }

    public List<String> add(String key, String member) {
        return switch (this) {
            case SET -> List.of("SADD", key, member);
            case HASH -> List.of("HSET", key, member, member);
            case LIST -> List.of(member.hashCode() % 2 == 0 ? "LPUSH" : "RPUSH", key, member);
            case SORTED_SET -> List.of("ZADD", key, Integer.toString(member.hashCode() % 7), member);
            case STREAM -> List.of("XADD", key, "*", "f".repeat(Math.floorMod(member.hashCode(), 30)), member);
        };
    }

    /** The reply counts what was removed. */
    public List<String> remove(String key, String member) {
        return switch (this) {
            case SET -> List.of("SREM", key, member);
            case HASH -> List.of("HDEL", key, member);
            case LIST -> List.of("LREM", key, "1", member);
            case SORTED_SET -> List.of("ZREM", key, member);
            case STREAM -> List.of("XDEL", key, "0-1");
        };
    }

    public List<String> read(String key) {
        return switch (this) {
            case SET -> List.of("SMEMBERS", key);
            case HASH -> List.of("HGETALL", key);
            case LIST -> List.of("LRANGE", key, "0", "-1");
            case SORTED_SET -> List.of("ZRANGE", key, "0", "-1");
            case STREAM -> List.of("XRANGE", key, "-", "+");
        };
    }

    /** Of the reply to {@link #read}. */
    public List<String> members(Reply reply) {
        List<Reply> told = elements(reply);
        List<String> members = new ArrayList<>();
        for (int i = 0; i < told.size(); i += this == HASH ? 2 : 1) {
            Reply member =
                    this == STREAM ? elements(elements(told.get(i)).getLast()).getLast() : told.get(i);
            members.add(((Reply.Bulk) member).text());
            if (this == HASH && !told.get(i).equals(told.get(i + 1))) {
                throw new IllegalStateException("a field has another value than its name: " + reply);
            }
        }
        if (Set.copyOf(members).size() < members.size()) {
            throw new IllegalStateException("a member is there twice: " + reply);
        }
        return members;
    }

    private static List<Reply> elements(Reply reply) {
        return ((Reply.Array) reply).elements();
    }
}
