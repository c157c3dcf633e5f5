package io.ringtail.server.migration;

import io.ringtail.server.command.migrate.Words;
import java.util.List;
import java.util.Set;

/** What a write that {@link Replay} sends does to keys. It decides whether the write may run twice. Pure. */
enum Effect {
    /** Gives one key a value and an expiry that do not depend on what the key held. */
    OVERWRITES,

    /** Gives parts of one key values that do not depend on what those parts held. */
    SETS,

    /** Removes named parts of one key. With the last part the key goes, and so does its expiry. */
    REMOVES,

    /** Changes one key by what it holds. */
    UPDATES,

    /** May read and change any key that is among its arguments. */
    JOINS,

    /** May read and change any key of any database. */
    UNBOUNDED;

    private static final Set<String> ZADD_OPTIONS = Set.of("NX", "XX", "GT", "LT", "CH", "INCR");

    static Effect of(List<byte[]> request) {
        if (request.size() < 2) {
            return UNBOUNDED;
        }
        return switch (Words.upperCase(request, 0)) {
            case "RESTORE" -> OVERWRITES;
            case "DEL", "UNLINK" -> request.size() == 2 ? OVERWRITES : JOINS;
            case "SET" -> Words.find(request, 3, "KEEPTTL") < 0 ? OVERWRITES : SETS;
            case "HSET", "HMSET", "SADD", "PFADD", "SETBIT", "SETRANGE", "XCLAIM", "XACK" -> SETS;
            case "HSETEX" -> request.size() > 2 && Words.upperCase(request, 2).equals("KEEPTTL") ? UPDATES : SETS;
            // Redis logs these only for a key that exists, so the second run finds the key as the first one did.
            case "PEXPIREAT", "PERSIST", "HPEXPIREAT", "HPERSIST" -> SETS;
            case "ZADD" -> request.size() > 2 && ZADD_OPTIONS.contains(Words.upperCase(request, 2)) ? UPDATES : SETS;
            case "HDEL", "HGETDEL", "SREM", "ZREM", "XDEL", "ZREMRANGEBYSCORE", "ZREMRANGEBYLEX" -> REMOVES;
            case "INCR", "INCRBY", "DECR", "DECRBY", "APPEND", "SETNX", "HSETNX", "HINCRBY", "ZINCRBY" -> UPDATES;
            case "LPUSH", "RPUSH", "LPOP", "RPOP", "LSET", "LREM", "LTRIM", "LINSERT", "ZPOPMIN", "ZPOPMAX" -> UPDATES;
            case "XADD", "XTRIM", "XSETID", "XDELEX", "XACKDEL", "XNACK", "XCFGSET", "XIDMPRECORD" -> UPDATES;
            // The key keeps its expiry. What another path matches depends on the document.
            case "JSON.SET" -> request.size() == 4 && isJsonRoot(request.get(2)) ? SETS : UPDATES;
            case "EVAL", "EVALSHA", "FCALL", "SORT", "MOVE", "COPY", "SWAPDB" -> UNBOUNDED;
            default -> JOINS;
        };
    }

    static boolean isJsonRoot(byte[] path) {
        return path.length == 1 && (path[0] == '$' || path[0] == '.');
    }
}
