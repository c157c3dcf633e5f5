package io.ringtail.server.command.json;

import io.ringtail.cluster.collection.CollectionView;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.view.DataView;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.server.collection.ModuleTree;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** The tree of a document. {@link JsonEntries} says what is in it. */
public final class OpenJson extends ModuleTree {
    /** Commands for any type, such as {@code DUMP}, have checked the size of the tree against their own limits. */
    private static final int TEXT_SIZE_MAX = 1 << 30;

    private final DataView data;

    OpenJson(DataView data, CollectionView elements) {
        super(data, elements, CollectionType.JSON, JsonEntries.RULE);
        this.data = data;
    }

    /** For the document that is open now. */
    JsonEntries entries(Budget budget) {
        return new JsonEntries(tree, this::isChangedAlone, () -> hasReached(ProtocolVersion.JSON_RUNS), budget);
    }

    /** Has the next commit delete the key. */
    void removeAll() {
        tree.removeAll();
    }

    byte[] text() {
        Budget budget = new Budget(TEXT_SIZE_MAX, this::takeLongToRead);
        Document document = new Document(entries(budget), budget);
        return document.text(document.root());
    }

    /** Fills a document that was opened to be replaced. */
    void restore(byte[] text, LongConsumer sizeCheck) {
        Budget budget = new Budget(TEXT_SIZE_MAX, data.bulk()::takeLong);
        ParsedJson value = JsonParser.parse(text, budget);
        sizeCheck.accept(value.text().length);
        JsonEntries entries = entries(budget);
        Part root = entries.root();
        root.text = value.text();
        entries.write(root);
        entries.saveCounter();
    }

    /** The entries depend on how a document came about, and its text does not. */
    @Override
    public void digest(Consumer<byte[]> parts) {
        parts.accept(text());
    }

    @Override
    protected boolean mayBeEmpty() {
        return false;
    }

    /** A dump holds text, so no client can make up entries. */
    @Override
    protected boolean isWellFormed() {
        return false;
    }
}
