package io.ringtail.server.command;

import io.ringtail.protocol.Request;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What {@code COMMAND} tells clients of a command beyond its name, its arity and where its keys stand. Of what Redis
 * has, too, it is what Redis tells, from {@code traits.txt}; of the others it follows from the command table.
 *
 * <p>Immutable.
 *
 * @param categories with their {@code @}
 */
public record CommandTraits(List<String> flags, Set<String> categories, List<String> tips, List<KeyGroup> keys) {
    /**
     * Keys to which the same is done.
     *
     * @param word that they stand behind, from argument {@code first} on; empty for none, and "?" if it cannot be told
     * @param first the first argument, or where their number stands if they are {@code counted}
     * @param last counted from the first one; negative: from the end of the request
     */
    public record KeyGroup(String word, int first, int last, int step, boolean counted, List<String> flags) {
        boolean has(int argument, int argumentCount) {
            int end = last < 0 ? argumentCount + last : first + last;
            return counted || !word.isEmpty() ? argument > first : argument >= first && argument <= end;
        }
    }

    private static final List<String> READS = List.of("RO", "access");
    private static final List<String> OVERWRITES = List.of("OW", "update");

    /** Of some there are flags of the same name, from which they follow. */
    public static final List<String> CATEGORIES = List.of(
            "keyspace", "read", "write", "set", "sortedset", "list", "hash", "string", "bitmap", "hyperloglog", "geo", "stream", "pubsub", "admin", "fast", "slow", "blocking",
            "dangerous", "connection", "transaction", "scripting",
            "json", "bloom", "cuckoo", "cms", "topk", "tdigest", "search");

    private static final Map<String, CommandTraits> OF_REDIS = read();

    /** The commands and subcommands of a category, which is named without its {@code @}. */
    public static List<Command> inCategory(CommandTable table, String category) {
        String name = "@" + category;
        return table.indexed().stream().filter(command -> of(command).categories.contains(name)).toList();
    }

    public static CommandTraits of(Command command) {
        CommandTraits known = OF_REDIS.get(command.fullName());
        return known != null ? known : derived(command);
    }

    private static CommandTraits derived(Command command) {
        List<String> flags = new ArrayList<>();
        for (CommandFlag flag : CommandFlag.values()) {
            if (command.has(flag) && flag.ordinal() < CommandFlag.EXCLUSIVE.ordinal()) {
                flags.add(flag.name().toLowerCase(Locale.ROOT));
            }
        }
        List<String> done = command.has(CommandFlag.WRITE) ? List.of("RW", "access", "update") : READS;
        int last = command.lastKey() < 0 ? command.lastKey() : command.lastKey() - command.firstKey();
        return new CommandTraits(
                flags,
                // Permission to read must not bring a command of administrators with it.
                categories(command.has(CommandFlag.ADMIN) ? List.of("admin") : flags, command.moduleCategory()),
                List.of(),
                command.firstKey() <= 0 ? List.of() : List.of(
                        new KeyGroup("", command.firstKey(), last, command.keyStep(), false, done)));
    }

    /**
     * What a request does to the key that its argument {@code index} is: where that depends on its options, by these.
     */
    public List<String> doneTo(Command command, Request request, int index) {
        switch (command.name()) {
            case "set" -> {
                return hasWord(request, 3, "GET") ? List.of("RW", "access", "update") : OVERWRITES;
            }
            case "sort" -> {
                return index == 1 ? READS : OVERWRITES;
            }
            case "bitfield" -> {
                return hasWord(request, 2, "SET") || hasWord(request, 2, "INCRBY") || request.count() < 5
                        ? List.of("RW", "access", "update") : READS;
            }
            default -> {
                return keys.stream()
                        .filter(group -> group.has(index, request.count()))
                        .findFirst()
                        .map(KeyGroup::flags)
                        .orElse(command.has(CommandFlag.WRITE) ? List.of("RW", "access", "update") : READS);
            }
        }
    }

    private static boolean hasWord(Request request, int from, String word) {
        for (int i = from; i < request.count(); i++) {
            if (request.is(i, word)) {
                return true;
            }
        }
        return false;
    }

    private static Map<String, CommandTraits> read() {
        Map<String, CommandTraits> all = new HashMap<>();
        try (InputStream in = CommandTraits.class.getResourceAsStream("traits.txt")) {
            if (in == null) {
                throw new IllegalStateException("traits.txt is missing");
            }
            new BufferedReader(new InputStreamReader(in, StandardCharsets.US_ASCII)).lines()
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .forEach(line -> add(all, line.split(" \\| ", -1)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Map.copyOf(all);
    }

    private static void add(Map<String, CommandTraits> all, String[] fields) {
        List<String> flags = words(field(fields, 1));
        all.put(fields[0], new CommandTraits(flags, categories(flags, field(fields, 2)), words(field(fields, 3)), keys(field(fields, 4))));
    }

    private static String field(String[] fields, int index) {
        return index < fields.length ? fields[index] : "";
    }

    private static List<String> words(String text) {
        return text.isBlank() ? List.of() : List.of(text.strip().split(" "));
    }

    private static List<KeyGroup> keys(String text) {
        List<KeyGroup> groups = new ArrayList<>();
        for (String group : text.isBlank() ? new String[0] : text.split("; ")) {
            List<String> words = words(group);
            String[] place = words.getFirst().split(":");
            boolean counted = place.length > 1 && place[1].equals("count");
            groups.add(new KeyGroup(
                    place[0].replaceAll("@?-?[0-9]+", ""),
                    place[0].equals("?") ? 0 : Integer.parseInt(place[0].replaceAll(".*@", "")),
                    place.length < 3 || counted ? 0 : Integer.parseInt(place[1]),
                    place.length < 3 ? 1 : Integer.parseInt(place[2]),
                    counted,
                    words.subList(1, words.size())));
        }
        return groups;
    }

    /** Those that follow from flags, and {@code more}; in the order of {@link #CATEGORIES}. */
    private static Set<String> categories(List<String> flags, String more) {
        Set<String> names = new HashSet<>(words(more));
        names.addAll(flags);
        if (flags.contains("readonly") && !names.contains("scripting")) {
            names.add("read");
        }
        if (flags.contains("admin")) {
            names.add("dangerous");
        }
        if (!flags.contains("fast")) {
            names.add("slow");
        }
        return CATEGORIES.stream().filter(names::contains).map(name -> "@" + name).collect(Collectors.toCollection(LinkedHashSet::new));
    }
}
