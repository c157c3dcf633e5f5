package io.ringtail.server.command.admin;

import static io.ringtail.server.command.CommandFlag.CONNECTION;
import static io.ringtail.server.command.CommandFlag.FAST;
import static io.ringtail.server.command.CommandFlag.NOSCRIPT;
import static io.ringtail.server.command.CommandFlag.PUBLISHES;
import static io.ringtail.server.command.CommandFlag.PUBSUB;
import static io.ringtail.server.command.CommandFlag.STALE;
import static io.ringtail.server.command.CommandFlag.WHILE_SUBSCRIBED;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFailure;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.GlobPattern;
import io.ringtail.server.command.HelpText;
import io.ringtail.server.command.Message;
import io.ringtail.server.command.service.Arguments;
import io.ringtail.server.command.service.ReplyValues;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.command.service.Subcommands;
import io.ringtail.server.messaging.Messaging;
import io.ringtail.server.messaging.Pushes;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Topic;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Subscribing and publishing. Safe for concurrent use. */
record PubSubCommands(Services services, Messaging messaging) {
    private static final String GROUP = "pubsub";

    /** Matching may take the product of the sizes of pattern and channel, on an event loop. */
    private static final int PATTERN_BYTES_MAX = 1024;

    static void register(CommandTable table, Services services) {
        PubSubCommands commands = new PubSubCommands(services, services.messaging());
        commands.addSubscribing(table, "", Topic.Kind.CHANNEL, "2.0.0", "channel");
        commands.addSubscribing(table, "p", Topic.Kind.PATTERN, "2.0.0", "pattern");
        commands.addSubscribing(table, "s", Topic.Kind.SHARD_CHANNEL, "7.0.0", "shardchannel");
        table.add("publish", 3, call -> commands.publish(call, Topic.Kind.CHANNEL))
                .flags(PUBSUB, FAST, PUBLISHES)
                .docs(GROUP, "2.0.0", "O(N), N receivers and patterns", "Sends a message.", "channel message");
        table.add("spublish", 3, call -> commands.publish(call, Topic.Kind.SHARD_CHANNEL))
                .flags(PUBSUB, FAST, PUBLISHES)
                .keys(1, 1, 1)
                .docs(GROUP, "7.0.0", "O(N), N receivers", "Sends to a shard channel.", "shardchannel message");
        Subcommands pubsub = Subcommands.of(table, "pubsub", GROUP, "2.8.0", "About subscriptions.");
        commands.addQuestions(pubsub, "", Topic.Kind.CHANNEL, "2.8.0");
        commands.addQuestions(pubsub, "shard", Topic.Kind.SHARD_CHANNEL, "7.0.0");
        pubsub.each("O(N), N patterns", PUBSUB, STALE)
                .add("numpat", 2, commands::numpat, "Counts the patterns that have subscribers.", "");
        HelpText.addTo(pubsub.container());
    }

    private void addSubscribing(CommandTable table, String prefix, Topic.Kind kind, String since, String noun) {
        String syntax = noun + " [" + noun + " ...]";
        String on = prefix + "subscribe";
        String off = prefix + "unsubscribe";
        Command subscribe = table.add(on, -2, call -> subscribe(call, kind, on))
                .flags(PUBSUB, NOSCRIPT, CONNECTION, WHILE_SUBSCRIBED)
                .docs(GROUP, since, "O(N), N names", "Listens for messages.", syntax);
        Command unsubscribe = table.add(off, -1, call -> unsubscribe(call, kind, off))
                .flags(PUBSUB, NOSCRIPT, STALE, CONNECTION, WHILE_SUBSCRIBED)
                .docs(GROUP, since, "O(N), N names", "Stops listening.", "[" + syntax + "]");
        if (kind == Topic.Kind.SHARD_CHANNEL) {
            subscribe.keys(1, -1, 1);
            unsubscribe.keys(1, -1, 1);
        }
    }

    private void addQuestions(Subcommands pubsub, String prefix, Topic.Kind kind, String since) {
        pubsub.each("O(N), N channels", PUBSUB, STALE).add(prefix + "channels", -2, call -> channels(call, kind),
                since, "Lists the channels that have subscribers.", "[pattern]");
        pubsub.each("O(N), N names", PUBSUB, STALE).add(prefix + "numsub", -2, call -> numsub(call, kind),
                since, "Counts the subscribers of channels.", "[channel [channel ...]]");
    }

    static Topic topic(Call call, Topic.Kind kind, int index) {
        int size = call.request().size(index);
        int sizeMax = kind == Topic.Kind.PATTERN ? PATTERN_BYTES_MAX : Topic.NAME_BYTES_MAX;
        if (size > sizeMax) {
            throw new CommandFailure("ERR name is too long: " + size + " bytes, the limit is " + sizeMax);
        }
        return Topic.of(kind, call.bytes(index));
    }

    private static List<Topic> topics(Call call, Topic.Kind kind, int first) {
        return IntStream.range(first, call.count()).mapToObj(index -> topic(call, kind, index)).toList();
    }

    private void subscribe(Call call, Topic.Kind kind, String command) {
        List<Topic> topics = topics(call, kind, 1);
        messaging.checkRoom(topics);
        answer(call, out -> {
            for (Topic topic : topics) {
                messaging.subscribe(call.session(), topic);
                confirm(out, command, call.session(), kind, topic.name());
            }
        });
    }

    private void unsubscribe(Call call, Topic.Kind kind, String command) {
        Session client = call.session();
        List<Topic> topics = call.count() > 1
                ? topics(call, kind, 1)
                : client.subscriptions().all().stream().filter(topic -> topic.kind() == kind).toList();
        answer(call, out -> {
            for (Topic topic : topics) {
                messaging.unsubscribe(client, topic);
                confirm(out, command, client, kind, topic.name());
            }
            if (topics.isEmpty()) {
                confirm(out, command, client, kind, null);
            }
        });
    }

    /** Confirmations are pushed, so they keep their place among the messages. */
    private void answer(Call call, Consumer<ReplyWriter> confirming) {
        Session client = call.session();
        if (client.transaction() == null) {
            client.connection().answerByPush(Pushes.encode(client.protocolVersion(), confirming));
        } else {
            confirming.accept(call.reply());
        }
        messaging.replyWhenAnnounced(call);
    }

    private static void confirm(ReplyWriter out, String command, Session of, Topic.Kind kind, @Nullable String name) {
        out.pushHeader(3);
        out.bulk(command);
        ReplyValues.write(out, name == null ? null : Topic.bytes(name));
        out.integer(kind == Topic.Kind.SHARD_CHANNEL
                ? of.subscriptionCount(kind)
                : of.subscriptionCount(Topic.Kind.CHANNEL) + of.subscriptionCount(Topic.Kind.PATTERN));
    }

    private void publish(Call call, Topic.Kind kind) {
        Topic channel = topic(call, kind, 1);
        call.messages().add(new Message(channel, call.bytes(2)));
        call.reply().integer(messaging.receivers(channel));
    }

    /** A client that knows clusters asks every node, and adds up. */
    private boolean asksForAllNodes(Call call) {
        return !services.maps().knowsClusters(call.job().session());
    }

    private void channels(Call call, Topic.Kind kind) {
        Arguments.checkAtMost(call, 3);
        GlobPattern pattern =
                call.count() == 3 ? new GlobPattern(Topic.bytes(topic(call, Topic.Kind.PATTERN, 2).name())) : null;
        List<byte[]> names = messaging.subscribed(kind, asksForAllNodes(call))
                .map(Topic::bytes)
                .filter(name -> pattern == null || pattern.matches(name, 0, name.length))
                .toList();
        ReplyValues.write(call.reply(), names);
    }

    private void numsub(Call call, Topic.Kind kind) {
        call.reply().arrayHeader(2 * (call.count() - 2));
        for (Topic topic : topics(call, kind, 2)) {
            call.reply().bulk(Topic.bytes(topic.name()));
            call.reply().integer(messaging.subscribers(topic, asksForAllNodes(call)));
        }
    }

    private void numpat(Call call) {
        call.reply().integer(messaging.subscribed(Topic.Kind.PATTERN, asksForAllNodes(call)).count());
    }
}
