package io.ringtail.server.command.list;

import io.ringtail.engine.record.ShortBytes;
import io.ringtail.engine.tree.PrefixSort;
import io.ringtail.server.command.ScratchMemory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sorts the first so many elements of a {@code SORT}. An element that comes behind those which are kept so far costs
 * one comparison. Made for one command; confined to its thread.
 */
final class SortSelection {
    private static final byte[] NOTHING = {};

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Weighed(byte[] element, byte @Nullable [] text, double number) {}

    private final int count;
    private final boolean byText;
    private final boolean descends;
    private final Comparator<Weighed> order;
    private final List<Weighed> kept = new ArrayList<>();

    /** The first element that is known to lie behind the count. */
    private @Nullable Weighed bound;

    SortSelection(int count, boolean byText, boolean descends) {
        this.count = count;
        this.byText = byText;
        this.descends = descends;
        Comparator<Weighed> ascending = byText
                ? (a, b) -> Arrays.compareUnsigned(a.text, b.text)
                : Comparator.comparingDouble(Weighed::number).thenComparing(Weighed::element, Arrays::compareUnsigned);
        order = descends ? ascending.reversed() : ascending;
    }

    /** @param number of the weight; 0 in a sort by text */
    void add(byte[] element, byte @Nullable [] weight, double number) {
        Weighed added = new Weighed(element, weight, number);
        if (bound == null || order.compare(added, bound) < 0) {
            keep(added);
        }
    }

    /** Adds an element that is its own weight. It is copied only if it is kept. */
    void add(byte[] array, int offset, int size, double number, ScratchMemory memory) {
        if (bound != null) {
            int sign = number == bound.number
                    ? ShortBytes.compare(array, offset, size, bound.element, 0, bound.element.length)
                    : Double.compare(number, bound.number);
            if (descends ? sign <= 0 : sign >= 0) {
                return;
            }
        }
        byte[] element = memory.keep(Arrays.copyOfRange(array, offset, offset + size));
        keep(new Weighed(element, element, number));
    }

    private void keep(Weighed added) {
        kept.add(added);
        if (kept.size() > 2L * count) {
            PrefixSort.sort(kept, this::prefixOf, order);
            bound = kept.get(count);
            kept.subList(count, kept.size()).clear();
        }
    }

    List<byte[]> sorted() {
        PrefixSort.sort(kept, this::prefixOf, order);
        return kept.stream().limit(count).map(Weighed::element).toList();
    }

    private long prefixOf(Weighed each) {
        byte[] text = each.text == null ? NOTHING : each.text;
        long prefix = byText ? PrefixSort.prefixOf(text) : PrefixSort.prefixOf(each.number);
        return descends ? ~prefix : prefix;
    }
}
