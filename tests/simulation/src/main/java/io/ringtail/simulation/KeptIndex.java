package io.ringtail.simulation;

import io.ringtail.simulation.Connections.Command;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The index of one {@link DocumentType}, as a program keeps it: it asks {@code FT.INFO}, and creates or alters the
 * index until it is as wanted. So an outcome that is unknown does no harm. Confined to the world's thread.
 */
final class KeptIndex {
    final DocumentType type;
    private int generation;

    /** How many fields are to be added to the definition. */
    private int addedFields;

    /** The command that the last {@code FT.INFO} has called for. */
    private @Nullable String remedy;

    /** Counts the commands that may begin a first indexing. */
    private int changes;

    private boolean isBuilt;

    /** The name of the last index whose {@code FT.CREATE} was acknowledged. */
    private @Nullable String created;

    KeptIndex(DocumentType type) {
        this.type = type;
    }

    /** An index that replaces a dropped one has another name, because the outcome of the drop may be unknown. */
    String name() {
        return type + "-" + generation;
    }

    /** Whether {@code FT.INFO} has said that the first indexing is over. */
    boolean isBuilt() {
        return isBuilt;
    }

    /** Whether an index of that name has been created, and no drop of it has begun. */
    boolean exists(String name) {
        return name.equals(created) && name.equals(name());
    }

    /** A search is outside of a first indexing if the index was built when it began, and this has stayed the same. */
    int changes() {
        return changes;
    }

    /** The next step towards the index that is wanted. */
    Command next() {
        String lines = remedy;
        if (lines != null) {
            remedy = null;
            // An index that is altered goes on answering for its older fields.
            if (!lines.startsWith("FT.ALTER")) {
                changed();
            }
            String name = name();
            return new Command(lines, result -> {
                if (lines.startsWith("FT.CREATE")
                        && result.isAnswered()
                        && result.text().equals("OK")) {
                    created = name;
                }
            });
        }
        int before = changes;
        return new Command("FT.INFO " + name(), result -> {
            if (result.isAnswered() && changes == before) {
                told(result);
            }
        });
    }

    private void told(Result info) {
        List<String> words = info.words();
        String added = "added" + addedFields;
        if (info.text().equals(Result.NO_SUCH_INDEX)) {
            remedy = "FT.CREATE " + name() + " " + type.definition();
        } else if (addedFields > 0 && !words.contains(added)) {
            remedy = "FT.ALTER " + name() + " SCHEMA ADD " + type.field(added, "TEXT");
        } else {
            isBuilt |= words.get(words.indexOf("indexing") + 1).equals("0");
        }
    }

    void wantAnotherField() {
        addedFields++;
    }

    /** Wants a new index in place of this one. */
    Command drop() {
        Command drop = new Command("FT.DROPINDEX " + name(), _ -> {});
        changed();
        generation++;
        return drop;
    }

    private void changed() {
        changes++;
        isBuilt = false;
        remedy = null;
    }
}
