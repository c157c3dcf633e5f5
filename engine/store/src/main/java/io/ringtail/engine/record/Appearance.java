package io.ringtail.engine.record;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * All that readers see of a record at one time, as a text. Witnesses compare this and not the bytes, because each
 * table and each replica forgets dead versions in its own time. Pure.
 */
public final class Appearance {
    private Appearance() {}

    /** Is empty for a record that is not live. The record itself goes on showing what it has shown. */
    public static String of(Record original, long nowMillis) {
        Record record = new Record().copyOf(original);
        if (!record.isLive(nowMillis)) {
            return "";
        }
        StringBuilder text = new StringBuilder(record.hlc() + "@" + record.actor() + " until " + record.expireAtMillis()
                + " value " + Arrays.hashCode(record.value()));
        for (int i = 0; record.isCausal() && i < record.causal().siblingCount(); i++) {
            Sibling sibling = record.causal().sibling(i);
            if (!sibling.collection
                    && sibling.hlc != record.hlc()
                    && record.causal().isLive(i, nowMillis)) {
                text.append(" beside ").append(sibling.hlc);
            }
        }
        if (record.showsCollection()) {
            appendElements(text, record.causal(), nowMillis);
        }
        return text.toString();
    }

    private static void appendElements(StringBuilder text, Causal header, long nowMillis) {
        for (int i = 0; i < header.elementCount(); i++) {
            Element element = header.elements().get(i);
            if (element.kind == Element.OUTSIDE
                    || element.isPointer()
                    || header.shows(element, header.collectionEndMillis(), nowMillis)) {
                text.append(" <")
                        .append(element)
                        .append("> ")
                        .append(ByteBuffer.wrap(element.valueArray, element.valueOffset, element.valueSize)
                                .hashCode());
            }
        }
    }
}
