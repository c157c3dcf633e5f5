package io.ringtail.search.heap;

import io.ringtail.search.heap.HeapField.Values;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.apache.lucene.index.PointValues;

/**
 * The points that the first documents of a {@link HeapIndex} have in a field. They are a tree of one leaf, so a query
 * tests each of them. Immutable.
 */
final class HeapPoints extends PointValues implements PointValues.PointTree {

    private final HeapField field;
    private final int documentCount;
    private final int documentsWithPoints;
    private final long pointCount;
    private final byte[] lowest;
    private final byte[] highest;

    HeapPoints(HeapField field, int documentCount) {
        this.field = field;
        this.documentCount = documentCount;
        List<Values> all = field.ofFirst(documentCount);
        documentsWithPoints = all.size();
        pointCount = all.stream().mapToLong(values -> values.points.size()).sum();
        lowest = all.getFirst().points.getFirst().clone();
        highest = lowest.clone();
        all.forEach(values -> values.points.forEach(this::widenBounds));
    }

    private void widenBounds(byte[] point) {
        int size = field.info().getPointNumBytes();
        for (int from = 0; from < point.length; from += size) {
            if (Arrays.compareUnsigned(point, from, from + size, lowest, from, from + size) < 0) {
                System.arraycopy(point, from, lowest, from, size);
            }
            if (Arrays.compareUnsigned(point, from, from + size, highest, from, from + size) > 0) {
                System.arraycopy(point, from, highest, from, size);
            }
        }
    }

    @Override
    public void visitDocIDs(IntersectVisitor visitor) throws IOException {
        visitor.grow(documentsWithPoints);
        for (int doc = 0; doc < documentCount; doc++) {
            if (field.of(doc) != null) {
                visitor.visit(doc);
            }
        }
    }

    @Override
    public void visitDocValues(IntersectVisitor visitor) throws IOException {
        for (int doc = 0; doc < documentCount; doc++) {
            if (field.of(doc) instanceof Values values) {
                visitor.grow(values.points.size());
                for (byte[] point : values.points) {
                    visitor.visit(doc, point);
                }
            }
        }
    }

    @Override
    public byte[] getMinPackedValue() {
        return lowest.clone();
    }

    @Override
    public byte[] getMaxPackedValue() {
        return highest.clone();
    }

    @Override
    public int getNumDimensions() {
        return field.info().getPointDimensionCount();
    }

    @Override
    public int getNumIndexDimensions() {
        return field.info().getPointIndexDimensionCount();
    }

    @Override
    public int getBytesPerDimension() {
        return field.info().getPointNumBytes();
    }

    @Override
    public long size() {
        return pointCount;
    }

    @Override
    public int getDocCount() {
        return documentsWithPoints;
    }

    @Override
    public PointTree getPointTree() {
        return this;
    }

    @Override
    public PointTree clone() {
        return this;
    }

    @Override
    public boolean moveToChild() {
        return false;
    }

    @Override
    public boolean moveToSibling() {
        return false;
    }

    @Override
    public boolean moveToParent() {
        return false;
    }
}
