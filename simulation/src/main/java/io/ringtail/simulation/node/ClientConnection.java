package io.ringtail.simulation.node;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.embedded.EmbeddedChannel;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.protocol.ProtocolException;
import io.ringtail.protocol.client.Reply;
import io.ringtail.protocol.client.ReplyDecoder;
import io.ringtail.protocol.client.ReplyLimits;
import io.ringtail.protocol.client.RequestEncoder;
import io.ringtail.server.session.Session;
import io.ringtail.simulation.Answer;
import io.ringtail.simulation.Entrance;
import io.ringtail.simulation.check.Version;
import io.ringtail.simulation.world.SimulatedLoop;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client of one data loop: asks in the Redis protocol, and is answered in it. It may ask for several things at a time.
 * When it has lost patience it connects anew. Confined to the loop.
 */
final class ClientConnection implements Entrance {
    private static final String NOTHING = "there is nothing to remove";
    /** Somewhat less than what simulated clients have, who do not say that they have lost it. */
    private static final long PATIENCE_NANOS = 7_000_000_000L;

    private final NodeClients node;
    private final Deque<Awaited> awaited = new ArrayDeque<>();
    /** Whether something was asked for before all was answered: then nobody knows which write had which version. */
    private boolean overlaps;
    private @Nullable EmbeddedChannel channel;
    private @Nullable Session session;
    private ReplyDecoder decoder = new ReplyDecoder(ReplyLimits.DEFAULT);
    private @Nullable ConsistencyLevel level;

    private record Awaited(Consumer<Reply> answer, long sinceNanos) {}

    ClientConnection(NodeClients node) {
        this.node = node;
    }

    @Override
    public SimulatedLoop loop() {
        return node.loop();
    }

    long awaitedCount() {
        return awaited.size();
    }

    // ---- bytes

    private EmbeddedChannel connect() {
        EmbeddedChannel known = channel;
        Awaited first = awaited.peek();
        boolean isPatient = first == null || loop().nanoTime() - first.sinceNanos < PATIENCE_NANOS;
        overlaps = first != null && isPatient;
        if (known != null && isPatient && known.isOpen()) {
            return known;
        }
        if (known != null) {
            known.close();
        }
        awaited.clear();
        decoder = new ReplyDecoder(ReplyLimits.DEFAULT);
        level = null;
        EmbeddedChannel made = new EmbeddedChannel(new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel being) {
                session = node.serve(being);
            }
        });
        channel = made;
        return made;
    }

    private void ask(ConsistencyLevel at, Consumer<Reply> answer, String... words) {
        ask(at, List.of(List.of(words)), replies -> answer.accept(replies.getFirst()));
    }

    @Override
    public void ask(List<List<String>> requests, Consumer<List<Reply>> answer) {
        ask(ConsistencyLevel.QUORUM, requests, answer);
    }

    /** Sends requests in one piece; {@code answer} is given the replies to all of them. */
    private void ask(ConsistencyLevel at, List<List<String>> requests, Consumer<List<Reply>> answer) {
        List<Reply> replies = new ArrayList<>();
        send(at, requests, reply -> {
            replies.add(reply);
            if (replies.size() == requests.size()) {
                answer.accept(replies);
            }
        });
    }

    @Override
    public void pipeline(List<List<String>> requests, Consumer<Reply> each) {
        send(ConsistencyLevel.QUORUM, requests, each);
    }

    private void send(ConsistencyLevel at, List<List<String>> requests, Consumer<Reply> each) {
        EmbeddedChannel to = connect();
        ByteBuf bytes = Unpooled.buffer();
        if (level == null || !at.equals(level)) {
            level = at;
            RequestEncoder.encode(bytes, "RT.CONSISTENCY", "READ", at.name(), "WRITE", at.name());
            awaited.add(new Awaited(unused -> {}, loop().nanoTime()));
        }
        for (List<String> words : requests) {
            RequestEncoder.encode(bytes, words.stream().map(word -> word.getBytes(StandardCharsets.UTF_8)).toList());
            awaited.add(new Awaited(each, loop().nanoTime()));
        }
        node.expectReplies(this);
        to.writeInbound(bytes);
    }

    /** At the end of each turn: what the server has sent. */
    void takeReplies() {
        EmbeddedChannel from = channel;
        if (from == null || awaited.isEmpty()) {
            return;
        }
        from.runPendingTasks();
        for (ByteBuf bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
            decoder.feed(bytes);
            bytes.release();
        }
        try {
            for (Reply reply = decoder.next(); reply != null; reply = decoder.next()) {
                awaited.remove().answer.accept(reply);
            }
        } catch (ProtocolException e) {
            throw new IllegalStateException("the server's replies make no sense", e);
        }
    }

    // ---- what was asked

    /** Has the client told of an error, if it is one. */
    private static boolean failed(Reply reply, Answer answer, boolean ofOneKey) {
        if (!(reply instanceof Reply.Failure failure)) {
            return false;
        }
        if (failure.text().contains("internal error")) {
            throw new IllegalStateException("the server has a bug: its log says which");
        }
        boolean isUndone = switch (failure.prefix()) {
            case "NOREPLICAS" -> ofOneKey;
            case "CLUSTERDOWN" -> true;
            default -> false;
        };
        if (isUndone) {
            answer.refused(failure.text());
        } else {
            answer.unknown(failure.text());
        }
        return true;
    }

    private static byte @Nullable [] bytes(Reply reply) {
        return reply instanceof Reply.Bulk bulk ? bulk.bytes() : null;
    }

    private static long integer(Reply reply) {
        if (reply instanceof Reply.Int number) {
            return number.value();
        }
        throw new IllegalStateException("not a number: " + reply);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** The version of what was written last; null when it was written elsewhere, or with another version in the end. */
    private @Nullable Version written(long revisedBefore) {
        Session of = session;
        long hlc = of == null ? 0 : of.state().writtenHlc();
        return overlaps || hlc == 0 || node.writesRevised() != revisedBefore ? null : new Version(hlc, node.actor());
    }

    @Override
    public void read(byte[] key, ConsistencyLevel at, Answer answer) {
        ask(at, reply -> {
            if (!failed(reply, answer, true)) {
                byte[] value = bytes(reply);
                answer.read(value, value == null ? null : node.versions().of(text(value)));
            }
        }, "GET", text(key));
    }

    @Override
    public void write(byte[] key, byte[] value, long expireAtMillis, ConsistencyLevel at, Answer answer) {
        long revised = node.writesRevised();
        Consumer<Reply> written = reply -> {
            if (!failed(reply, answer, true)) {
                Version version = written(revised);
                if (version != null) {
                    node.versions().add(text(value), version);
                }
                answer.written(version);
            }
        };
        if (expireAtMillis == 0) {
            ask(at, written, "SET", text(key), text(value));
        } else {
            ask(at, written, "SET", text(key), text(value), "PXAT", Long.toString(expireAtMillis));
        }
    }

    @Override
    public void writeAll(List<byte[]> keys, List<byte[]> values, ConsistencyLevel at, Answer answer) {
        List<String> words = new ArrayList<>(List.of("MSET"));
        for (int i = 0; i < keys.size(); i++) {
            words.add(text(keys.get(i)));
            words.add(text(values.get(i)));
        }
        ask(at, List.of(words), replies -> {
            if (!failed(replies.getFirst(), answer, false)) {
                answer.written(null);
            }
        });
    }

    /** Has {@code done} run when the reply counts something, and refuses when it says 0. */
    private static Consumer<Reply> counted(Answer answer, Runnable done) {
        return reply -> {
            if (failed(reply, answer, true)) {
                return;
            }
            if (integer(reply) == 0) {
                answer.refused(NOTHING);
            } else {
                done.run();
            }
        };
    }

    @Override
    public void delete(byte[] key, ConsistencyLevel at, Answer answer) {
        long revised = node.writesRevised();
        ask(at, counted(answer, () -> answer.written(written(revised))), "DEL", text(key));
    }

    @Override
    public void expire(byte[] key, long expireAtMillis, ConsistencyLevel at, Answer answer) {
        ask(at, counted(answer, () -> answer.written(null)), "PEXPIREAT", text(key), Long.toString(expireAtMillis));
    }

    @Override
    public void increment(byte[] key, ConsistencyLevel at, Answer answer) {
        ask(at, reply -> {
            if (!failed(reply, answer, true)) {
                answer.counted(integer(reply));
            }
        }, "INCR", text(key));
    }

    @Override
    public void readSiblings(byte[] key, ConsistencyLevel at, Answer answer) {
        ask(at, reply -> {
            if (!failed(reply, answer, true)) {
                List<Reply> parts = reply instanceof Reply.Array array ? array.elements() : List.of();
                answer.siblings(values(parts), parts.isEmpty() ? null : text(((Reply.Bulk) parts.getFirst()).bytes()));
            }
        }, "RT.GET", text(key));
    }

    /** Of a reply to {@code RT.GET}, behind the context. */
    private static List<byte[]> values(List<Reply> parts) {
        return parts.stream().skip(1).map(value -> ((Reply.Bulk) value).bytes()).toList();
    }

    @Override
    public void writeSibling(
            byte[] key, byte @Nullable [] value, long expireAtMillis, @Nullable String seen, ConsistencyLevel at, Answer answer) {
        boolean deletes = value == null;
        List<String> words = new ArrayList<>(value == null ? List.of("RT.DEL", text(key)) : List.of("RT.SET", text(key), text(value)));
        if (seen != null) {
            words.addAll(List.of("CONTEXT", seen));
        }
        if (expireAtMillis != 0) {
            words.addAll(List.of("PXAT", Long.toString(expireAtMillis)));
        }
        ask(at, List.of(words), replies -> {
            Reply reply = replies.getFirst();
            if (failed(reply, answer, true)) {
                return;
            }
            if (deletes && integer(reply) == 0) {
                answer.refused(NOTHING);
            } else {
                answer.written(null);
            }
        });
    }

    @Override
    public void expireSiblings(byte[] key, long expireAtMillis, ConsistencyLevel at, Answer answer) {
        List<String> expire = List.of("PEXPIREAT", text(key), Long.toString(expireAtMillis));
        ask(at, List.of(List.of("MULTI"), List.of("RT.GET", text(key)), expire, List.of("EXEC")), replies -> {
            Reply reply = replies.getLast();
            if (failed(reply, answer, true)) {
                return;
            }
            List<Reply> both = ((Reply.Array) reply).elements();
            if (failed(both.get(1), answer, true)) {
                return;
            }
            if (integer(both.get(1)) == 0) {
                answer.refused(NOTHING);
            } else {
                answer.expired(values(((Reply.Array) both.get(0)).elements()));
            }
        });
    }

    @Override
    public void expireSet(byte[] key, long expireAtMillis, ConsistencyLevel at, Answer answer) {
        ask(at, counted(answer, () -> answer.expired(List.of())), "PEXPIREAT", text(key), Long.toString(expireAtMillis));
    }

    private CollectionCommands commandsOf(byte[] key) {
        return CollectionCommands.of(loop().seed(), key);
    }

    @Override
    public void readSet(byte[] key, ConsistencyLevel at, Answer answer) {
        ask(at, List.of(commandsOf(key).read(text(key))), replies -> {
            if (!failed(replies.getFirst(), answer, true)) {
                answer.members(commandsOf(key).members(replies.getFirst()));
            }
        });
    }

    @Override
    public void addMember(byte[] key, byte[] member, ConsistencyLevel at, Answer answer) {
        ask(at, List.of(commandsOf(key).add(text(key), text(member))), replies -> {
            if (!failed(replies.getFirst(), answer, true)) {
                answer.written(null);
            }
        });
    }

    @Override
    public void removeMember(byte[] key, byte @Nullable [] member, ConsistencyLevel at, Answer answer) {
        Consumer<Reply> removed = counted(answer, () -> answer.written(null));
        if (member == null) {
            ask(at, removed, "DEL", text(key));
        } else {
            ask(at, removed, commandsOf(key).remove(text(key), text(member)).toArray(String[]::new));
        }
    }

    @Override
    public void clear(Answer answer) {
        ask(ConsistencyLevel.QUORUM, reply -> {
            if (!failed(reply, answer, false)) {
                answer.written(null);
            }
        }, "FLUSHDB");
    }
}
