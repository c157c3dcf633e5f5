package io.ringtail.search.inquiry;

import io.ringtail.search.schema.IndexDefinition;
import java.util.List;

/** Parses the commands that read an index. The words are those behind the name of the index. Pure; throws SearchException. */
public final class Inquiries {
    private Inquiries() {}

    public static Inquiry search(IndexDefinition definition, List<byte[]> words) {
        throw new UnsupportedOperationException();
    }

    public static Inquiry aggregate(IndexDefinition definition, List<byte[]> words) {
        throw new UnsupportedOperationException();
    }

    public static Inquiry tagValues(IndexDefinition definition, List<byte[]> words) {
        throw new UnsupportedOperationException();
    }

    /** The numbers are those of the open cursors at the client's node. */
    public static Inquiry info(IndexDefinition definition, int cursorsOfIndex, int cursorsOfNode, int cursorsMax) {
        throw new UnsupportedOperationException();
    }
}
