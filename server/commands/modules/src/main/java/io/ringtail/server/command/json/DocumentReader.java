package io.ringtail.server.command.json;

import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.engine.record.Key;
import io.ringtail.server.command.Call;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the values at paths of documents, for a search index. Confined to the thread of its call. */
public final class DocumentReader {
    private static final int FIRST_CAPACITY = 128;
    private static final int KEPT_PATHS_MAX = 1024;

    private final Call call;
    private final OpenJson tree;

    /** The same few paths are read of each document. */
    private final Map<String, JsonPath> parsed = new HashMap<>();

    public DocumentReader(Call call) {
        this.call = call;
        tree = JsonType.TYPE.tree(call);
    }

    /** @throws io.ringtail.server.command.CommandException if the path is malformed */
    public static void check(String path) {
        JsonPath ignored = parse(path);
    }

    private static JsonPath parse(String path) {
        byte[] bytes = path.getBytes(StandardCharsets.UTF_8);
        return PathParser.parse(bytes, 0, bytes.length, new Budget(Integer.MAX_VALUE, () -> {}));
    }

    /** For each path the text of an array of its matches. Null if the key holds no document. */
    public @Nullable List<byte[]> read(Key key, List<String> paths) {
        if (tree.open(key, OpenTree.Purpose.READ) != OpenCollection.Found.COLLECTION) {
            return null;
        }
        if (parsed.size() > KEPT_PATHS_MAX) {
            parsed.clear();
        }
        Budget budget = new Budget(call.limits().scratchSizeMax(), () -> {});
        Document document = new Document(tree.entries(budget), budget);
        List<byte[]> texts = new ArrayList<>(paths.size());
        for (String path : paths) {
            TextBuffer text = new TextBuffer(budget, FIRST_CAPACITY);
            text.add('[');
            new PathWalk(document, budget)
                    .forEachMatch(
                            parsed.computeIfAbsent(path, DocumentReader::parse),
                            match -> document.addText(match, text.separate()));
            text.add(']');
            texts.add(Arrays.copyOf(text.array(), text.size()));
        }
        return texts;
    }
}
