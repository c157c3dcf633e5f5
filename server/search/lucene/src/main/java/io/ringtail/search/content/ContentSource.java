package io.ringtail.search.content;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The keys of one index as this node stores them now. Confined to the thread that runs the request. */
public interface ContentSource {
    /** Null if the key is gone, or has another type than the index wants. May wait for the disk. */
    @Nullable
    Content read(byte[] id, Selection selection) throws IOException;

    /** The same for a key that seems to have lost a value. It also finds out whether a part has yet to arrive. */
    default @Nullable Content readAfterLoss(byte[] id, Selection selection) throws IOException {
        return read(id, selection);
    }

    /**
     * Whether a key may have changed since the index was refreshed for this request. It costs next to nothing, and once
     * it is true it stays true. What was read before an answer of false is what the index has.
     */
    boolean mayBeAhead();
}
