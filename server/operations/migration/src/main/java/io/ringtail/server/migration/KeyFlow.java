package io.ringtail.server.migration;

import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.migrate.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The keys that a logged command uses, and what it does with each. {@link LeftOutKeys} follows missing data along
 * these uses. The server's command table cannot tell them: it lacks the commands that Ringtail refuses, and its flags
 * do not say whether a key is replaced as a whole.
 *
 * <p>A command that is not listed here changes the key that is its first argument. A command that writes only if the
 * key is missing, such as {@code SETNX}, depends on that key and so changes it too. Immutable once it is made.
 */
final class KeyFlow {
    enum Role {
        READS,

        /** What the key holds afterwards depends on what it held. */
        CHANGES,

        /** Replaces the value, and keeps the expiry. */
        SETS_VALUE,

        /** Replaces value and expiry. */
        OVERWRITES,

        DELETES
    }

    record Use(KeyName name, Role role) {}

    /** Commands on strings that give no expiry. Commands on other types are not asked, and count as if they might. */
    private static final Set<String> WITHOUT_EXPIRY = Set.of("APPEND", "SETRANGE", "SETBIT", "BITFIELD", "PERSIST");

    private final long database;
    private final List<byte[]> words;
    private final String command;
    private final List<Use> uses = new ArrayList<>();

    /** The patterns of {@code SORT}, in which a star stands for an element. */
    private final List<String> patterns = new ArrayList<>();

    KeyFlow(long database, List<byte[]> words) {
        this.database = database;
        this.words = words;
        this.command = Words.upperCase(words, 0);
        try {
            findUses();
        } catch (CommandException malformed) {
            use(Role.CHANGES, 1);
        }
    }

    String command() {
        return command;
    }

    /** In the order in which they take effect. */
    List<Use> uses() {
        return uses;
    }

    List<Use> writes() {
        return uses.stream().filter(use -> use.role != Role.READS).toList();
    }

    boolean mayGiveExpiry() {
        return !WITHOUT_EXPIRY.contains(command)
                && !command.startsWith("JSON.")
                && !(command.equals("SET") && Words.find(words, 3, "PXAT") < 0)
                && !(command.equals("RESTORE")
                        && words.size() > 2
                        && Words.text(words.get(2)).equals("0"));
    }

    boolean hasPatterns() {
        return !patterns.isEmpty();
    }

    /** Whether one of the command's patterns may stand for a key. */
    boolean mayRead(KeyName name) {
        return name.database() == database && patterns.stream().anyMatch(pattern -> matches(pattern, name.key()));
    }

    private static boolean matches(String pattern, String key) {
        int star = pattern.indexOf('*');
        if (star < 0) {
            return false;
        }
        int arrow = pattern.indexOf("->", star);
        boolean namesField = arrow >= 0 && arrow + 2 < pattern.length();
        return key.startsWith(pattern.substring(0, star))
                && key.endsWith(pattern.substring(star + 1, namesField ? arrow : pattern.length()));
    }

    private void findUses() {
        int count = words.size();
        switch (command) {
            case "SELECT", "FUNCTION", "SCRIPT", "FLUSHALL", "FLUSHDB", "SWAPDB" -> {}
            case "DEL", "UNLINK" -> use(Role.DELETES, 1, count, 1);
            case "GETDEL" -> use(Role.DELETES, 1);
            case "JSON.DEL", "JSON.FORGET" -> use(count == 2 || isJsonRoot(2) ? Role.DELETES : Role.CHANGES, 1);
            case "SET" -> use(Words.find(words, 3, "KEEPTTL") < 0 ? Role.OVERWRITES : Role.SETS_VALUE, 1);
            case "GETSET", "RESTORE", "RESTORE-ASKING" -> use(Role.OVERWRITES, 1);
            case "MSET" -> use(Role.OVERWRITES, 1, count, 2);
            case "MSETNX" -> use(Role.CHANGES, 1, count, 2);
            case "MSETEX" -> use(Role.CHANGES, 2, 2 + 2 * countAt(1), 2);
            case "JSON.SET" -> use(isJsonRoot(2) && !has(4, "NX") && !has(4, "XX") ? Role.SETS_VALUE : Role.CHANGES, 1);
            case "JSON.MSET" -> {
                for (int i = 1; i < count; i += 3) {
                    use(isJsonRoot(i + 1) ? Role.SETS_VALUE : Role.CHANGES, i);
                }
            }
            case "RENAME", "RENAMENX" -> {
                use(Role.READS, 1);
                use(Role.DELETES, 1);
                use(command.equals("RENAME") ? Role.OVERWRITES : Role.CHANGES, 2);
            }
            case "MOVE" -> {
                KeyName to = new KeyName(Words.number(words, 2), words.get(1));
                use(Role.READS, 1);
                use(Role.DELETES, 1);
                uses.add(new Use(to, Role.CHANGES));
            }
            case "COPY" -> {
                int option = Words.find(words, 3, "DB");
                KeyName to = new KeyName(option < 0 ? database : Words.number(words, option + 1), Words.at(words, 2));
                use(Role.READS, 1);
                uses.add(new Use(to, has(3, "REPLACE") ? Role.OVERWRITES : Role.CHANGES));
            }
            case "SMOVE", "LMOVE", "BLMOVE", "RPOPLPUSH", "BRPOPLPUSH", "TS.CREATERULE", "TS.DELETERULE" ->
                use(Role.CHANGES, 1, 3, 1);
            case "BLPOP", "BRPOP", "BZPOPMIN", "BZPOPMAX" -> use(Role.CHANGES, 1, count - 1, 1);
            case "LMPOP", "ZMPOP" -> useCounted(Role.CHANGES, 1);
            case "BLMPOP", "BZMPOP", "EVAL", "EVALSHA", "FCALL" -> useCounted(Role.CHANGES, 2);
            case "TS.MADD" -> use(Role.CHANGES, 1, count, 3);
            case "XGROUP", "PFDEBUG" -> use(Role.CHANGES, 2);
            case "XREADGROUP" -> {
                int first = Words.find(words, 4, "STREAMS") + 1;
                use(Role.CHANGES, first, first == 0 ? 0 : first + (count - first) / 2, 1);
            }
            // Redis logs it because it caches its result in the value.
            case "PFCOUNT" -> use(Role.READS, 1, count, 1);
            default -> findStores();
        }
    }

    /** The commands that compute one key from others. */
    private void findStores() {
        switch (command) {
            case "SUNIONSTORE", "SINTERSTORE", "SDIFFSTORE", "PFMERGE" -> {
                use(Role.READS, 2, words.size(), 1);
                use(command.equals("PFMERGE") ? Role.CHANGES : Role.OVERWRITES, 1);
            }
            case "ZUNIONSTORE", "ZINTERSTORE", "ZDIFFSTORE" -> {
                useCounted(Role.READS, 2);
                use(Role.OVERWRITES, 1);
            }
            case "CMS.MERGE", "TDIGEST.MERGE" -> {
                useCounted(Role.READS, 2);
                use(has(3 + countAt(2), "OVERRIDE") ? Role.SETS_VALUE : Role.CHANGES, 1);
            }
            case "ZRANGESTORE", "GEOSEARCHSTORE" -> {
                use(Role.READS, 2);
                use(Role.OVERWRITES, 1);
            }
            case "BITOP" -> {
                use(Role.READS, 3, words.size(), 1);
                use(Role.OVERWRITES, 2);
            }
            case "GEORADIUS" -> findStoreOption(6);
            case "GEORADIUSBYMEMBER" -> findStoreOption(5);
            case "SORT" -> findStoreOption(2);
            default -> {
                // The commands of search name an index, which may have the name of a key. Suggestions are keys.
                if (!command.matches("_?FT\\.(?!SUG).*")) {
                    use(Role.CHANGES, 1);
                }
            }
        }
    }

    /** Of several destinations the last one counts. */
    private void findStoreOption(int firstOption) {
        int destination = words.size();
        for (int i = firstOption; i + 1 < words.size(); i++) {
            switch (Words.upperCase(words, i)) {
                case "STORE", "STOREDIST" -> destination = ++i;
                case "BY", "GET" -> patterns.add(Words.text(words.get(++i)));
                default -> {}
            }
        }
        use(Role.READS, 1);
        use(Role.OVERWRITES, destination);
    }

    private boolean has(int from, String option) {
        return Words.find(words, from, option) >= 0;
    }

    private boolean isJsonRoot(int index) {
        return index < words.size() && Effect.isJsonRoot(words.get(index));
    }

    private int countAt(int index) {
        return Math.clamp(Words.number(words, index), 0, words.size());
    }

    /** The keys follow their count. */
    private void useCounted(Role role, int index) {
        use(role, index + 1, index + 1 + countAt(index), 1);
    }

    private void use(Role role, int index) {
        use(role, index, index + 1, 1);
    }

    /** @param to exclusive; arguments that the command lacks are passed over */
    private void use(Role role, int from, int to, int step) {
        for (int i = from; i < Math.min(to, words.size()); i += step) {
            uses.add(new Use(new KeyName(database, words.get(i)), role));
        }
    }
}
