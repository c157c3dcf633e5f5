package io.ringtail.search.index;

import io.ringtail.search.document.DocumentLayout;
import io.ringtail.search.document.Fingerprint;
import io.ringtail.search.schema.IndexDefinition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexNotFoundException;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.MultiReader;
import org.apache.lucene.store.Directory;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

/**
 * What an index finds in its directory when it is opened. Files that cannot be used are deleted, because the index is
 * derived from the store. The receiver closes the directory and the reader.
 *
 * @param reader has no segments if there is no commit
 * @param data what was stored with the commit
 * @param discarded why files were deleted, or null
 */
record LastCommit(
        Directory directory,
        IndexReader reader,
        Map<String, String> data,
        @Nullable String discarded) {
    /** The key in the data of a commit that says for which definition and layout the documents were made. */
    static final String IDENTITY = "identity";

    /** So much is verified when an index is opened. To read all of a large index would delay its searches. */
    private static final long VERIFIED_BYTES_MAX = 256 << 20;

    static LastCommit open(IndexStorage storage, String name, IndexDefinition definition) throws IOException {
        Directory directory = storage.open(name);
        String discarded;
        try {
            if (directory.listAll().length == 0) {
                return empty(directory, null);
            }
            return read(directory, definition);
        } catch (IOException | RuntimeException | AssertionError e) {
            directory.close();
            if (e instanceof IOException failure && !IndexDamage.isDamage(failure)) {
                throw failure;
            }
            discarded = e instanceof IndexNotFoundException ? "there is no commit" : e.toString();
        }
        storage.delete(name);
        return empty(storage.open(name), discarded);
    }

    static String identityOf(IndexDefinition definition) {
        return identities(DocumentLayout.VERSION, definition.wordsWithoutSkip()).getLast();
    }

    /** One for each beginning of the words. FT.ALTER only appends words, so its earlier definitions are among them. */
    private static List<String> identities(int layout, List<byte[]> words) {
        List<String> identities = new ArrayList<>();
        long fingerprint = Fingerprint.EMPTY;
        for (byte[] word : words) {
            fingerprint = Fingerprint.add(fingerprint, word);
            identities.add(layout + ":" + Long.toHexString(fingerprint));
        }
        return identities;
    }

    private static LastCommit empty(Directory directory, @Nullable String discarded) throws IOException {
        return new LastCommit(directory, new MultiReader(), Map.of(), discarded);
    }

    private static LastCommit read(Directory directory, IndexDefinition definition) throws IOException {
        DirectoryReader reader = DirectoryReader.open(directory);
        try {
            Map<String, String> data = reader.getIndexCommit().getUserData();
            if (!identities(DocumentLayout.VERSION, definition.wordsWithoutSkip())
                            .contains(data.get(IDENTITY))
                    && !identities(1, definition.words()).contains(data.get(IDENTITY))) {
                throw new CorruptIndexException("the index has another definition or layout", directory.toString());
            }
            long verifiedBytes = 0;
            for (LeafReaderContext segment : reader.leaves()) {
                long bytes = IndexSnapshot.bytesOf(segment);
                if (verifiedBytes + bytes <= VERIFIED_BYTES_MAX) {
                    segment.reader().checkIntegrity();
                    verifiedBytes += bytes;
                }
            }
            return new LastCommit(directory, reader, data, null);
        } catch (IOException | RuntimeException | AssertionError e) {
            IOUtils.closeWhileSuppressingExceptions(e, reader);
            throw e;
        }
    }
}
