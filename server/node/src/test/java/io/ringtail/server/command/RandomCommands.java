package io.ringtail.server.command;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Commands of all types from the templates in {@code random-commands.txt}. {@code <a|b>} is one of them, {@code [a]}
 * may be left out, {@code (a)} comes up to five times, and {@code %word} is a random argument. A few commands are
 * spoilt.
 */
final class RandomCommands {
    static final List<String> KINDS = List.of("list", "zset", "stream", "set", "hash", "string");

    private static final Pattern INNERMOST = Pattern.compile("[<\\[(]((?:->|[^<>\\[\\]()])*+)[>\\])]");

    private final Random random;
    private final List<String> templates = new ArrayList<>();
    private int lastId = 1;
    private String template = "EXISTS list0";
    private List<String> last = List.of("EXISTS", "list0");

    RandomCommands(Random random, boolean isOtherVersion) throws IOException {
        this(random, lines("random-commands.txt").stream()
                .filter(line -> !(isOtherVersion && line.startsWith("!")))
                .toList());
    }

    /** @param lines each says how often its template comes, and then has the template */
    RandomCommands(Random random, List<String> lines) {
        this.random = random;
        for (String line : lines) {
            String[] parts = line.replace("!", "").split(" ", 2);
            templates.addAll(Collections.nCopies(Integer.parseInt(parts[0]), parts[1]));
        }
    }

    /** The lines of a file of templates, without comments. */
    static List<String> lines(String resource) throws IOException {
        try (InputStream in = RandomCommands.class.getResourceAsStream(resource)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines()
                    .filter(line -> !line.startsWith("#"))
                    .toList();
        }
    }

    List<String> next() {
        List<String> words = fill(random.nextInt(4) == 0 ? template : templates.get(random.nextInt(templates.size())));
        // The like of a command that follow it in a pipeline may be run as one.
        last = random.nextInt(5) == 0 ? last : words;
        return last;
    }

    private List<String> fill(String chosenTemplate) {
        template = chosenTemplate;
        String text = template;
        for (Matcher group = INNERMOST.matcher(text); group.find(); group = INNERMOST.matcher(text)) {
            String chosen = switch (text.charAt(group.start())) {
                case '<' -> oneOf(group.group(1).split("\\|", -1));
                case '[' -> oneOf("", group.group(1));
                default -> (group.group(1) + " ").repeat(1 + random.nextInt(5));
            };
            text = text.substring(0, group.start()) + chosen + text.substring(group.end());
        }
        List<String> words = new ArrayList<>();
        for (String word : text.strip().split(" +", -1)) {
            words.addAll(List.of((word.startsWith("%") ? argument(word.substring(1)) : word).split(" ", -1)));
        }
        if (random.nextInt(40) == 0 && words.size() > 3 && !text.startsWith("GEO") && !text.contains("texts")) {
            if (random.nextBoolean()) {
                words.removeLast();
            } else {
                words.set(random.nextInt(3, words.size()), oneOf("wrong", "-1"));
            }
        }
        return words;
    }

    private String oneOf(String... all) {
        return all[random.nextInt(all.length)];
    }

    /** Every other key has a hash tag, so that it gets an inode when it grows. */
    private String name(String kind) {
        return kind + (random.nextInt(2) == 0 ? "0" : "{1}");
    }

    private String argument(String kind) {
        return switch (kind) {
            case "key" -> name(KINDS.get(random.nextInt(KINDS.size())));
            case "counter", "group", "consumer" -> kind + random.nextInt(2);
            case "value" -> random.nextInt(30) == 0 ? "0".repeat(random.nextInt(900)) : "" + random.nextInt(25);
            case "member" -> "m" + random.nextInt(random.nextBoolean() ? 10 : 300);
            case "unique" -> Long.toString(random.nextLong() >>> random.nextInt(40), 36);
            case "count" -> "" + random.nextInt(6);
            case "index" -> "" + (random.nextBoolean() ? random.nextInt(-5, 5) : random.nextInt(-150, 150));
            case "score" -> random.nextInt(50) == 0 ? oneOf("inf", "-inf", "1e3") : "" + random.nextInt(-80, 80) / 4.0;
            case "bound" -> oneOf("", "(") + argument("score");
            case "text" -> oneOf("-", "+", "[" + argument("member"), "(" + argument("member"));
            case "place" -> random.nextDouble(-180, 180) + " " + random.nextDouble(-55, 55);
            case "nearby" -> random.nextDouble(-10, 10) + " " + random.nextDouble(40, 50);
            case "km" -> "" + random.nextInt(2000);
            case "past" -> "" + random.nextInt(1, Integer.MAX_VALUE);
            case "new" -> ">";
            case "newid" -> (lastId += random.nextInt(2)) + oneOf("", "-*", "-*", "-2");
            case "id" -> Math.max(0, lastId - random.nextInt(25)) + oneOf("", "-0", "-1");
            case "idbound" -> oneOf("-", "+", argument("id"), "(" + argument("id"));
            // Such a stream gets its ids from the clock. No other key may get one, because theirs are compared.
            case "once" -> name(kind);
            default -> random.nextInt(200) == 0 ? argument("key") : name(kind);
        };
    }
}
