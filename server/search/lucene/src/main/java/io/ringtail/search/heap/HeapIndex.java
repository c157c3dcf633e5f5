package io.ringtail.search.heap;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.lucene.index.FieldInfo;
import org.apache.lucene.index.FieldInfos;
import org.apache.lucene.index.IndexableField;
import org.apache.lucene.index.LeafReader;

/**
 * Holds a few hundred documents, and shows each one to searches in microseconds. They match and score as in a segment.
 * Lucene's own {@code MemoryIndex} holds only one document and takes 64 KiB for it, which makes collections long.
 *
 * <p>It has what the documents of this module need: terms with positions, norms, columns of numbers and of bytes,
 * points, and float vectors. Documents are only added, so a reader stays valid by ignoring the later ones.
 *
 * <p>Confined to one thread. Its readers are safe for concurrent use, also while documents are added.
 */
public final class HeapIndex {

    /** Replaced and not changed, because readers keep it. */
    private Map<String, HeapField> fields = Map.of();

    private FieldInfos infos = FieldInfos.EMPTY;
    private int documentCount;
    private long heapBytes;

    /** Returns the number of the new document. Tokenized fields must bring their own token streams. */
    public int add(List<IndexableField> document) throws IOException {
        Map<String, List<IndexableField>> byName = new LinkedHashMap<>();
        for (IndexableField part : document) {
            byName.computeIfAbsent(part.name(), _ -> new ArrayList<>()).add(part);
        }
        if (!fields.keySet().containsAll(byName.keySet())) {
            addFields(byName);
        }
        for (HeapField field : fields.values()) {
            if (byName.get(field.info().name) instanceof List<IndexableField> parts) {
                heapBytes += field.add(documentCount, parts);
            }
        }
        return documentCount++;
    }

    private void addFields(Map<String, List<IndexableField>> byName) {
        Map<String, HeapField> more = new HashMap<>(fields);
        byName.forEach((name, parts) -> more.putIfAbsent(name, new HeapField(more.size(), parts)));
        fields = more;
        infos = new FieldInfos(more.values().stream().map(HeapField::info).toArray(FieldInfo[]::new));
    }

    /** Has the documents that were added so far. It need not be closed. */
    public LeafReader reader() throws IOException {
        return new HeapReader(fields, infos, documentCount);
    }

    public long heapBytes() {
        return heapBytes;
    }
}
