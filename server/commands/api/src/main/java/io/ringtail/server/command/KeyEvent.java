package io.ringtail.server.command;

import java.util.Locale;

/** What can happen to a key, by the names of Redis' keyspace notifications. See {@link Call#changed}. */
public enum KeyEvent {
    DEL('g'),
    EXPIRE('g'),
    PERSIST('g'),
    RENAME_FROM('g'),
    RENAME_TO('g'),
    MOVE_FROM('g'),
    MOVE_TO('g'),
    COPY_TO('g'),
    RESTORE('g'),
    SET('$'),
    SETRANGE('$'),
    APPEND('$'),
    INCRBY('$'),
    INCRBYFLOAT('$'),
    SETBIT('$'),
    PFADD('$'),
    LPUSH('l'),
    RPUSH('l'),
    LPOP('l'),
    RPOP('l'),
    LINSERT('l'),
    LSET('l'),
    LREM('l'),
    LTRIM('l'),
    SORTSTORE('l'),
    SADD('s'),
    SREM('s'),
    SPOP('s'),
    SINTERSTORE('s'),
    SUNIONSTORE('s'),
    SDIFFSTORE('s'),
    HSET('h'),
    HINCRBY('h'),
    HINCRBYFLOAT('h'),
    HDEL('h'),
    HEXPIRE('h'),
    HEXPIRED('h'),
    HPERSIST('h'),
    ZADD('z'),
    ZINCR('z'),
    ZREM('z'),
    ZREMRANGEBYSCORE('z'),
    ZREMRANGEBYRANK('z'),
    ZREMRANGEBYLEX('z'),
    ZPOPMIN('z'),
    ZPOPMAX('z'),
    ZINTERSTORE('z'),
    ZUNIONSTORE('z'),
    ZDIFFSTORE('z'),
    ZRANGESTORE('z'),
    GEORADIUSSTORE('z'),
    GEOSEARCHSTORE('z'),
    XADD('t'),
    XTRIM('t'),
    XDEL('t'),
    XSETID('t'),
    XGROUP_CREATE('t'),
    XGROUP_CREATECONSUMER('t'),
    XGROUP_DELCONSUMER('t'),
    XGROUP_DESTROY('t'),
    XGROUP_SETID('t'),
    EXPIRED('x'),
    EVICTED('e'),
    NEW('n'),
    OVERWRITTEN('o'),
    TYPE_CHANGED('c'),
    KEYMISS('m');

    private final char kind;
    private final String title;

    KeyEvent(char kind) {
        this.kind = kind;
        this.title = name().toLowerCase(Locale.ROOT).replace("xgroup_", "xgroup-");
    }

    /** The letter of {@code notify-keyspace-events} that switches it on. */
    public char kind() {
        return kind;
    }

    /** Whether the key's value is replaced as a whole. */
    boolean replacesValue() {
        return this == SET || this == RENAME_TO || this == COPY_TO || title.endsWith("store");
    }

    /** Its name in notifications. */
    public String title() {
        return title;
    }
}
