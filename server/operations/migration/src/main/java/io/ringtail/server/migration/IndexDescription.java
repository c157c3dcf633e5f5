package io.ringtail.server.migration;

import static io.ringtail.server.remote.RemoteServer.request;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.command.migrate.Words;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Turns a reply to {@code FT.INFO} into the {@code FT.CREATE} of the same index. An option that is not known here is
 * passed on, so that the server refuses it by name and no index comes over with another meaning. Texts have one
 * character for each byte. Pure.
 */
final class IndexDescription {
    /** A field begins with its identifier, its attribute and its type, each behind its label. */
    private static final int FIELD_HEAD_WORDS = 6;

    private IndexDescription() {}

    /** @throws IOException if the reply has another shape, or does not tell enough */
    static List<byte[]> toCreate(byte[] name, Reply info) throws IOException {
        Map<String, Reply> parts = pairs(info);
        List<String> words = new ArrayList<>(texts(part(parts, "index_options")));
        for (Map.Entry<String, Reply> setting :
                pairs(part(parts, "index_definition")).entrySet()) {
            words.addAll(setting(setting.getKey(), setting.getValue()));
        }
        if (parts.get("stopwords_list") instanceof Reply stopWords) {
            words.addAll(counted("STOPWORDS", texts(stopWords)));
        }
        words.add("SCHEMA");
        for (Reply field : Replies.list(part(parts, "attributes"))) {
            words.addAll(field(texts(field)));
        }
        List<byte[]> create = request("FT.CREATE", name);
        words.forEach(word -> create.add(Words.bytes(word)));
        return create;
    }

    private static List<String> setting(String label, Reply value) throws IOException {
        return switch (label) {
            case "key_type" -> List.of("ON", text(value));
            case "prefixes" -> counted("PREFIX", texts(value));
            case "default_language" -> List.of("LANGUAGE", text(value));
            case "default_score" -> List.of("SCORE", text(value));
            case "indexes_all" -> text(value).equals("false") ? List.of() : List.of("INDEXALL", "ENABLE");
            default -> List.of(label.toUpperCase(Locale.ROOT), text(value));
        };
    }

    private static List<String> field(List<String> told) throws IOException {
        if (told.size() < FIELD_HEAD_WORDS
                || !told.get(2).equals("attribute")
                || !told.get(4).equals("type")) {
            throw new IOException("FT.INFO describes a field in an unknown form");
        }
        String type = told.get(5);
        List<String> options = told.subList(FIELD_HEAD_WORDS, told.size());
        List<String> words = new ArrayList<>(List.of(told.get(1), "AS", told.get(3), type));
        if (type.equals("VECTOR")) {
            words.addAll(vectorOptions(options));
        } else if (options.size() >= 2
                && options.getFirst().equals("SEPARATOR")
                && options.get(1).isEmpty()) {
            // A tag in JSON has no separator by default, and FT.CREATE takes no empty one.
            words.addAll(options.subList(2, options.size()));
        } else {
            words.addAll(options);
        }
        return words;
    }

    /** The options are the algorithm, further pairs, and perhaps one flag. */
    private static List<String> vectorOptions(List<String> options) throws IOException {
        if (options.size() < 2 || !options.getFirst().equalsIgnoreCase("algorithm")) {
            throw new IOException("FT.INFO does not tell the algorithm and dimensions of its vectors");
        }
        int pairsEnd = options.size() - options.size() % 2;
        List<String> attributes = options.subList(2, pairsEnd).stream()
                .map(word -> word.equals("data_type") ? "TYPE" : word)
                .toList();
        List<String> words = counted(options.get(1), attributes);
        words.addAll(options.subList(pairsEnd, options.size()));
        return words;
    }

    private static List<String> counted(String keyword, List<String> items) {
        List<String> words = new ArrayList<>(List.of(keyword, Integer.toString(items.size())));
        words.addAll(items);
        return words;
    }

    private static Reply part(Map<String, Reply> parts, String label) throws IOException {
        if (parts.get(label) instanceof Reply part) {
            return part;
        }
        throw new IOException("FT.INFO tells no " + label);
    }

    private static Map<String, Reply> pairs(Reply reply) throws IOException {
        Map<String, Reply> pairs = new LinkedHashMap<>();
        for (int i = 0; i < Replies.list(reply).size(); i += 2) {
            pairs.put(text(Replies.element(reply, i)), Replies.element(reply, i + 1));
        }
        return pairs;
    }

    private static List<String> texts(Reply reply) throws IOException {
        List<String> texts = new ArrayList<>();
        for (Reply element : Replies.list(reply)) {
            texts.add(text(element));
        }
        return texts;
    }

    /** Redis sends many names as simple strings. */
    static byte[] bytes(Reply reply) throws IOException {
        return reply instanceof Reply.SimpleString simple ? simple.text().getBytes(UTF_8) : Replies.bytes(reply);
    }

    private static String text(Reply reply) throws IOException {
        return reply instanceof Reply.Int number ? Long.toString(number.value()) : Words.text(bytes(reply));
    }
}
