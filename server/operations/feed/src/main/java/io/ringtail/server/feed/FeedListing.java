package io.ringtail.server.feed;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.topology.FeedEntry;
import io.ringtail.cluster.topology.IndexEntry;
import io.ringtail.cluster.topology.Member;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.service.ChangeReaders.FeedFigures;
import io.ringtail.server.command.service.Fields;
import io.ringtail.server.command.service.Survey;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Answers {@code RT.FEED LIST}. Only the member that runs a feed knows its state. Safe for concurrent use. */
final class FeedListing {

    private static final int TEXT_BYTES_MAX = 4096;

    private final ClusterNode node;
    private final Survey survey;
    private final Supplier<List<FeedFigures>> own;

    private record Report(String member, FeedFigures figures) {}

    FeedListing(ClusterNode node, Survey survey, Supplier<List<FeedFigures>> own) {
        this.node = node;
        this.survey = survey;
        this.own = own;
        survey.answer(Survey.Subject.FEEDS, _ -> encode(own.get()));
    }

    private static byte[] encode(List<FeedFigures> all) {
        MessageWriter out = new MessageWriter().beginBare();
        for (FeedFigures feed : all) {
            String obstacle =
                    feed.obstacle().substring(0, Math.min(feed.obstacle().length(), TEXT_BYTES_MAX / 4));
            out.writeText(feed.name())
                    .writeText(feed.state())
                    .writeLong(feed.behindMillis())
                    .writeText(obstacle);
        }
        return out.toByteArray();
    }

    CompletableFuture<byte[]> reply(int protocolVersion, Predicate<FeedEntry> isShown) {
        return survey.ask(Survey.Subject.FEEDS, new byte[0]).thenApply(answers -> {
            Map<String, Report> reports = new HashMap<>();
            for (Member member : node.ring().topology().members().reversed()) {
                List<FeedFigures> all = member.id() == node.selfId()
                        ? own.get()
                        : decode(answers.getOrDefault(member.id(), new byte[0]));
                all.forEach(feed -> reports.put(feed.name(), new Report(member.name(), feed)));
            }
            ReplyWriter out = new ReplyWriter();
            out.protocolVersion(protocolVersion);
            List<FeedEntry> feeds =
                    node.catalog().current().feeds().stream().filter(isShown).toList();
            out.arrayHeader(feeds.size());
            Report none = new Report("", new FeedFigures("", "starting", -1, ""));
            feeds.forEach(feed -> write(out, feed, reports.getOrDefault(feed.name(), none)));
            return out.takeBytes();
        });
    }

    private static List<FeedFigures> decode(byte[] answer) {
        List<FeedFigures> all = new ArrayList<>();
        for (MessageReader in = new MessageReader().wrap(answer, 0, answer.length); in.remaining() > 0; ) {
            all.add(new FeedFigures(
                    in.readText(TEXT_BYTES_MAX),
                    in.readText(TEXT_BYTES_MAX),
                    in.readLong(),
                    in.readText(TEXT_BYTES_MAX)));
        }
        return all;
    }

    private static void write(ReplyWriter out, FeedEntry feed, Report report) {
        new Fields()
                .add("name", IndexEntry.bytes(feed.name()))
                .add("db", feed.database())
                .add("prefix", IndexEntry.bytes(feed.prefix()))
                .add("stream", IndexEntry.bytes(feed.stream()))
                .add("maxlen", feed.lengthMax())
                .add("node", IndexEntry.bytes(report.member))
                .add("state", IndexEntry.bytes(report.figures.state()))
                .add("behind", report.figures.behindMillis())
                .add("error", report.figures.obstacle().getBytes(StandardCharsets.UTF_8))
                .writeTo(out);
    }
}
