package io.ringtail.server.migration;

import io.ringtail.engine.record.Key;
import io.ringtail.server.command.dump.RdbFile;
import io.ringtail.server.command.migrate.Words;

/**
 * A key of one database. Immutable.
 *
 * @param key one character for each byte
 */
record KeyName(long database, String key) {
    KeyName(long database, byte[] key) {
        this(database, Words.text(key));
    }

    byte[] bytes() {
        return Words.bytes(key);
    }

    /** Ringtail has no key of such a name, and refuses even to delete one. */
    boolean isTooLong() {
        return key.length() > Key.MAX_USER_KEY_SIZE;
    }

    @Override
    public String toString() {
        return RdbFile.printable(bytes()) + " in database " + database;
    }
}
