package io.ringtail.simulation.node;

import io.netty.buffer.Unpooled;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.protocol.ProtocolException;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.client.Reply;
import io.ringtail.protocol.client.ReplyDecoder;
import io.ringtail.protocol.client.ReplyLimits;
import io.ringtail.search.content.Content;
import io.ringtail.search.content.ContentSource;
import io.ringtail.search.content.Selection;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.index.IndexHome;
import io.ringtail.search.inquiry.Inquiries;
import io.ringtail.search.inquiry.Inquiry;
import io.ringtail.search.inquiry.SearchResult;
import io.ringtail.search.match.Scope;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.data.NodeFile;
import io.ringtail.server.search.NodeSearch;
import io.ringtail.server.search.catalog.SearchIndex;
import io.ringtail.server.search.command.SearchContext;
import io.ringtail.server.search.indexer.Indexer;
import io.ringtail.server.search.indexer.KeyReader;
import io.ringtail.server.search.indexer.KeyReaders;
import io.ringtail.server.search.indexer.OpenIndex;
import io.ringtail.server.search.indexer.PartialKeys;
import io.ringtail.simulation.Program;
import io.ringtail.simulation.check.IndexEqualsStore.Documents;
import io.ringtail.simulation.world.SimulatedLoop;
import io.ringtail.simulation.world.SimulatedMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Search in one life of a simulated node. The indexes are in memory, and what they have committed outlives the node.
 * The files of positions are on the simulated disk. Confined to the world's thread.
 */
final class SimulatedSearch {
    private static final long[] COMMIT_MILLIS = {200, 1_000, 3_000};

    private static final int DOCUMENTS_MAX = 10_000;

    /** A search that asks for no content reads none. */
    private static final ContentSource NO_CONTENTS = new ContentSource() {
        @Override
        public @Nullable Content read(byte[] id, Selection selection) {
            throw new IllegalStateException("a search without content reads a key");
        }

        @Override
        public boolean mayBeAhead() {
            return false;
        }
    };

    private final ClusterNode node;
    private final NodeSearch search;

    /** @param directory of the node's data */
    SimulatedSearch(ClusterNode node, Services services, NodeClients clients, Path directory, IndexHome home) {
        this.node = node;
        SimulatedLoop loop = clients.loop();
        SimulatedMachine machine = loop.machine();
        long seed = machine.world().seed();
        node.store().changeList().bytesMax(Program.listBytes(seed));
        Executor threads = task -> {
            if (!loop.offload(task)) {
                throw new RejectedExecutionException();
            }
        };
        Indexer.Setup ofIndexer = new Indexer.Setup(
                () -> home,
                threads,
                NodeFile.indexed(machine.disk(), directory, node.selfId()),
                COMMIT_MILLIS[machine.random().nextInt(COMMIT_MILLIS.length)]);
        NodeFile positions = NodeFile.followed(machine.disk(), directory, node.selfId());
        search = new NodeSearch(
                services, node, clients.ownCommands(), new NodeSearch.Setup(ofIndexer, threads, positions));
    }

    SearchContext context() {
        return search.context();
    }

    /** See {@link io.ringtail.simulation.SimulatedNode#documents}. */
    List<Documents> documents(String field) {
        List<Documents> all = new ArrayList<>();
        try {
            for (SearchIndex index : context().indexes().all()) {
                OpenIndex open =
                        Objects.requireNonNull(search.indexer()).indexes().find(index);
                String name = index.definition().name();
                all.add(new Documents(name, open == null ? null : indexed(open, field), stored(index, field)));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return all;
    }

    /** The values are the sort keys, which come from the index and not from the store. */
    private static List<String> indexed(OpenIndex open, String field) throws IOException {
        List<byte[]> words = Stream.of(
                        "*", "NOCONTENT", "WITHSORTKEYS", "SORTBY", field, "LIMIT", "0", "" + DOCUMENTS_MAX)
                .map(word -> word.getBytes(StandardCharsets.UTF_8))
                .toList();
        Inquiry inquiry = Inquiries.search(open.index().definition(), words);
        open.local().refresh();
        Scope scope = new Scope(null, NO_CONTENTS, Allowance.UNLIMITED, 1, Integer.MAX_VALUE, List.of(), null);
        byte[] answer = open.local().read(snapshot -> inquiry.answer(snapshot, scope));
        List<Reply> parts = partsOf((SearchResult.Whole) inquiry.combine(List.of(answer), false, Allowance.UNLIMITED));
        List<String> documents = new ArrayList<>();
        for (int i = 1; i < parts.size(); i += 2) {
            String value = parts.get(i + 1) instanceof Reply.Bulk sortKey ? text(sortKey.bytes()) : "";
            documents.add(document(((Reply.Bulk) parts.get(i)).bytes(), value));
        }
        return documents;
    }

    private static List<Reply> partsOf(SearchResult.Whole result) {
        ReplyWriter out = new ReplyWriter();
        result.write(out);
        ReplyDecoder decoder = new ReplyDecoder(ReplyLimits.DEFAULT);
        decoder.feed(Unpooled.wrappedBuffer(out.takeBytes()));
        try {
            return ((Reply.Array) Objects.requireNonNull(decoder.next())).elements();
        } catch (ProtocolException e) {
            throw new IllegalStateException("the reply of a search makes no sense", e);
        }
    }

    /** The store may still have keys of partitions that the node has handed over. They are left out. */
    private Set<String> stored(SearchIndex index, String field) throws IOException {
        Ring ring = node.ring();
        String path = Objects.requireNonNull(index.definition().field(field)).identifier();
        Selection selection = new Selection(false, List.of(path));
        Set<String> documents = new TreeSet<>();
        try (KeyReaders readers = new KeyReaders(node, Integer.MAX_VALUE);
                KeyReader reader = readers.borrow();
                StoreSession session = node.store().session();
                RecordCursor cursor = session.scanVersions(0, -1)) {
            while (cursor.next()) {
                Key key = cursor.key();
                if (index.prefixes().covers(key)
                        && !key.hasSubkey()
                        && ring.replicas(
                                        ring.keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize()), key.token())
                                .contains(ring.topology().indexOf(node.selfId()))
                        && reader.read(
                                        index,
                                        KeyReader.idOf(key),
                                        selection,
                                        KeyReader.Scrutiny.NONE,
                                        new PartialKeys())
                                instanceof Content content) {
                    documents.add(document(key.userKey(), text(content.byName().getOrDefault(path, new byte[0]))));
                }
            }
        }
        return documents;
    }

    /** A sort key has a sign before its number, and a match of a JSON path is in brackets. */
    private static String document(byte[] key, String value) {
        return text(key) + " " + value.replaceAll("\\D", "");
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** Drops what is not committed. */
    void close() {
        search.close(false);
    }
}
