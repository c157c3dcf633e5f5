package io.ringtail.cluster.collection;

import io.ringtail.cluster.view.CausalWrites;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.cluster.view.Reroute;
import io.ringtail.engine.record.Context;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ShownElements;
import io.ringtail.engine.record.ValuePart;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Moves the elements of a collection that has become large out of its header, in a cluster. It takes three changes of
 * the collection:
 *
 * <ol>
 *   <li>The header notes that elements have records of their own, and keeps those that it holds. A writer that has
 *       seen the note writes the record of each element that it changes.
 *   <li>When all replicas have the same header, nobody changes an element in the header alone any more. The held
 *       elements are copied to records of their own. An earlier copy could bring back what another replica removes.
 *   <li>When a quorum has shown the copies, the header drops the elements.
 * </ol>
 *
 * <p>A copy keeps the versions of its element, so that concurrent changes supersede it. Replicas refuse versions as old
 * as these may be. So the copy also gets a tombstone of the present time, which supersedes nothing.
 *
 * <p>Belongs to a {@link CollectionWriter}; confined to its thread.
 */
final class Growth {
    private static final Context NOTHING = new Context();

    private final NodeCollections node;
    private final Overlay overlay;
    private final Record header = new Record();
    private final Record held = new Record();
    private final Record own = new Record();
    private final Key element = new Key();
    private final Context seen = new Context();
    private final ShownElements shown = new ShownElements();

    Growth(NodeCollections node, Overlay overlay) {
        this.node = node;
        this.overlay = overlay;
    }

    private boolean isGrowing(Record read) {
        return read.hasElementsOutside()
                && shown.of(read, overlay.section().nowMillis()).next();
    }

    /**
     * Takes the second step if it is due, before a change of the collection. Returns whether the third one is due.
     *
     * @param read the header, if the command has it at hand
     */
    boolean moveOut(Key key, @Nullable Record read) {
        if ((read != null && !isGrowing(read)) || overlay.changes().touch(key)) {
            return false;
        }
        overlay.read(key, header, ValuePart.ALL);
        if (!isGrowing(header) || !overlay.commit().allAgree(key)) {
            return false;
        }
        CausalWrites.read(overlay, key, seen, header);
        if (!header.isCollection()) {
            return false;
        }
        if (!ofAllHeld(key, () -> overlay.expect(element))) {
            throw Reroute.FETCH.restart();
        }
        return ofAllHeld(key, this::ensureCopy);
    }

    /** Asks about each held element in turn, whatever the answers are; whether all are true. */
    private boolean ofAllHeld(Key key, BooleanSupplier question) {
        boolean all = true;
        for (int i = 0; i < header.causal().elementCount(); i++) {
            if (held.ofElement(header, i)) {
                header.causal().keyOfElement(i, element, key);
                all &= question.getAsBoolean();
            }
        }
        return all;
    }

    /** Returns whether a quorum has shown a copy of the element. Makes one if not. */
    private boolean ensureCopy() {
        overlay.read(element, own, ValuePart.ALL);
        if (own.covers(held)) {
            return true;
        }
        CausalWrites.read(overlay, element, seen, own);
        own.merge(held);
        // The copy of an expired field would look recent, and lack the counts that only other replicas still have.
        CausalWrites.maybeBury(overlay, element, seen, own);
        // What a clock far ahead has written stays in the header.
        if (!node.clock.isTooFarAhead(own.maxHlc())) {
            long hlc = node.clock.tickAbove(own.maxHlc());
            overlay.write(element, own.addTombstone(hlc, node.store.actor(), NOTHING), false);
        }
        return false;
    }
}
