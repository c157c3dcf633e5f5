package io.ringtail.server.sentinel;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.ringtail.protocol.Printable;
import io.ringtail.protocol.ProtocolException;
import io.ringtail.protocol.ProtocolLimits;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.protocol.RequestDecoder;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.service.Fields;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.config.Settings;
import io.ringtail.server.job.wiring.OwnCommands;
import io.ringtail.server.loop.Addresses;
import io.ringtail.server.loop.RateLimitedLog;
import io.ringtail.server.security.Account;
import io.ringtail.server.security.Security;
import io.ringtail.server.session.Principal;
import io.ringtail.server.tls.OptionalTls;
import io.ringtail.server.tls.Tls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * One connection to a Sentinel. Confined to the Sentinel's thread.
 *
 * <p>Some applications send their Sentinels no password, and others that of the data. So reading needs no login, and a
 * password that is sent has to be right. Only {@code SENTINEL FAILOVER} and the commands about
 * {@linkplain OtherClients other clients} need a user.
 */
final class SentinelClient extends ChannelInboundHandlerAdapter {
    private static final RateLimitedLog WARNINGS = new RateLimitedLog(LoggerFactory.getLogger(SentinelClient.class));
    private static final ProtocolLimits LIMITS = new ProtocolLimits(256, 16 << 10, 64 << 10, 1 << 20);
    private static final int UNREAD_BYTES_MAX = 1 << 20;
    private static final int SHOWN_MAX = 128;
    private static final AtomicLong IDS = new AtomicLong();

    /** Whoever may move data between nodes may also move clients. */
    private static final Request FAILOVER_PERMISSION = OwnCommands.request("rt.transfers", "pause");

    private static final Set<String> WHILE_SUBSCRIBED =
            Set.of("ping", "quit", "subscribe", "psubscribe", "unsubscribe", "punsubscribe");

    private final Channel channel;
    private final Services services;
    private final MasterCommands masters;
    private final OtherClients otherClients;
    private final long id = IDS.incrementAndGet();
    private final RequestDecoder decoder = new RequestDecoder(LIMITS);
    private final Request request = new Request();
    private final ReplyWriter reply = new ReplyWriter();
    private final Listening listening = new Listening();
    private final ConnectionState state = new ConnectionState();
    private @Nullable Account account;
    private boolean isEnding;

    SentinelClient(Channel channel, Services services, MasterCommands masters, OtherClients otherClients) {
        this.channel = channel;
        this.services = services;
        this.masters = masters;
        this.otherClients = otherClients;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            if (!isEnding) {
                decoder.feed(in);
            }
            while (!isEnding && channel.isOpen() && decoder.next(request)) {
                answer();
                send();
            }
        } catch (ProtocolException e) {
            isEnding = true;
            if (!e.silent()) {
                reply.error("ERR Protocol error: " + e.getMessage());
            }
            send();
        } finally {
            in.release();
            channel.flush();
        }
    }

    private void answer() {
        List<String> words = IntStream.range(0, request.count())
                .mapToObj(i -> new String(request.bytes(i), UTF_8))
                .toList();
        int mark = reply.mark();
        try {
            checkProtection();
            run(words.getFirst().toLowerCase(Locale.ROOT), words.subList(1, words.size()));
        } catch (CommandException e) {
            reply.rollback(mark);
            reply.error(String.valueOf(e.getMessage()));
        }
        if (state.dropsReply()) {
            reply.rollback(mark);
        }
    }

    private void checkProtection() {
        if (services.security().accounts().isOpen()
                && services.configuration().isYes(Settings.PROTECTED_MODE)
                && !Addresses.isLoopback(channel.remoteAddress())) {
            isEnding = true;
            throw new CommandException(
                    "DENIED only this machine is served, because protected-mode is on and there is no password");
        }
    }

    private void run(String command, List<String> arguments) {
        boolean onlyListens = listening.count() > 0 && reply.protocolVersion() == 2;
        if (onlyListens && !WHILE_SUBSCRIBED.contains(command)) {
            throw new CommandException("ERR Can't execute '" + shown(command)
                    + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context");
        }
        switch (command) {
            case "sentinel" -> {
                if (some(command, arguments).getFirst().equalsIgnoreCase("failover")) {
                    checkPermission(FAILOVER_PERMISSION);
                }
                masters.sentinel(arguments, OptionalTls.isEncrypted(channel), reply);
            }
            case "role" -> masters.role(reply);
            case "info" ->
                masters.info(
                        arguments.stream()
                                .map(word -> word.toLowerCase(Locale.ROOT))
                                .toList(),
                        version(),
                        ((InetSocketAddress) channel.localAddress()).getPort(),
                        OptionalTls.isEncrypted(channel),
                        reply);
            case "subscribe", "psubscribe" -> listening.subscribe(command, some(command, arguments), reply);
            case "unsubscribe", "punsubscribe" -> listening.unsubscribe(command, arguments, reply);
            case "ping" -> ping(arguments, onlyListens);
            case "hello" -> hello(arguments);
            case "auth" -> auth(some(command, arguments).size());
            case "client" -> client(some(command, arguments));
            case "acl" -> acl(arguments);
            case "command" -> command(arguments);
            case "publish" -> throw new CommandException("ERR Only HELLO messages are accepted by Sentinel instances.");
            case "quit" -> {
                isEnding = true;
                reply.ok();
            }
            default ->
                throw new CommandException("ERR unknown command '" + shown(command) + "', with args beginning with: ");
        }
    }

    private static List<String> some(String command, List<String> arguments) {
        if (arguments.isEmpty()) {
            throw CommandException.wrongArity(command);
        }
        return arguments;
    }

    /** Returns the words behind {@code CLIENT} if they are so many. */
    static List<String> checkCount(List<String> words, int count) {
        if (words.size() != count) {
            throw CommandException.wrongArity("client|" + words.getFirst().toLowerCase(Locale.ROOT));
        }
        return words;
    }

    static long number(String word) {
        try {
            return Long.parseLong(word);
        } catch (NumberFormatException e) {
            throw CommandException.NOT_AN_INTEGER;
        }
    }

    static String shown(String word) {
        return Printable.line(word.substring(0, Math.min(word.length(), SHOWN_MAX)));
    }

    private String version() {
        return services.configuration().text(Settings.REDIS_VERSION);
    }

    private void ping(List<String> arguments, boolean onlyListens) {
        if (arguments.size() > 1) {
            throw CommandException.wrongArity("ping");
        } else if (onlyListens) {
            reply.arrayHeader(2);
            reply.bulk("pong");
            reply.bulk(arguments.isEmpty() ? new byte[0] : request.bytes(1));
        } else if (arguments.isEmpty()) {
            reply.pong();
        } else {
            reply.bulk(request.bytes(1));
        }
    }

    private void auth(int count) {
        if (count > 2) {
            throw CommandException.SYNTAX;
        }
        logIn(count == 2 ? request.bytes(1) : Principal.DEFAULT_NAME.getBytes(UTF_8), request.bytes(count));
        reply.ok();
    }

    private void logIn(byte[] user, byte[] password) {
        Account found = services.security().authenticate(user, password, this::line);
        if (found == null) {
            throw new CommandException("WRONGPASS invalid username-password pair or user is disabled.");
        }
        account = found;
    }

    private String line() {
        return "addr=" + Addresses.text(channel.remoteAddress()) + " name=sentinel";
    }

    private void checkPermission(Request needed) {
        Security security = services.security();
        if (account == null && !security.accounts().isOpen()) {
            throw new CommandException("NOAUTH Authentication required.");
        }
        Account user = Objects.requireNonNullElse(account, security.accounts().defaultAccount());
        String refusal = security.refusal(user, 0, needed, line());
        if (refusal != null) {
            throw new CommandException(refusal);
        }
    }

    private void hello(List<String> arguments) {
        String version = arguments.isEmpty() ? Integer.toString(reply.protocolVersion()) : arguments.getFirst();
        if (!version.equals("2") && !version.equals("3")) {
            throw new CommandException("NOPROTO unsupported protocol version");
        }
        for (int i = 2; i < request.count(); i++) {
            if (request.is(i, "AUTH") && i + 2 < request.count()) {
                logIn(request.bytes(i + 1), request.bytes(i + 2));
                i += 2;
            } else if (request.is(i, "SETNAME") && i + 1 < request.count()) {
                state.name(arguments.get(i++));
            } else {
                throw new CommandException("ERR Syntax error in HELLO option '" + shown(arguments.get(i - 1)) + "'");
            }
        }
        reply.protocolVersion(Integer.parseInt(version));
        new Fields()
                .add("server", "redis")
                .add("version", version())
                .add("proto", reply.protocolVersion())
                .add("id", id)
                .add("mode", "sentinel")
                .add("modules", List.of())
                .writeTo(reply);
    }

    private void client(List<String> words) {
        String subcommand = words.getFirst().toLowerCase(Locale.ROOT);
        if (OtherClients.SUBCOMMANDS.contains(subcommand)) {
            checkPermission(request);
            otherClients.run(this, words, reply);
        } else if (subcommand.equals("id")) {
            checkCount(words, 1);
            reply.integer(id);
        } else if (subcommand.equals("info")) {
            checkCount(words, 1);
            reply.verbatim("txt", description());
        } else {
            state.run(words, reply);
        }
    }

    /** Its line of {@code CLIENT LIST}. */
    String description() {
        return "id=" + id + " addr=" + Addresses.text(channel.remoteAddress()) + " laddr="
                + Addresses.text(channel.localAddress()) + " flags=" + (listening.count() > 0 ? "P" : "N")
                + " db=0 user=" + userName() + " resp=" + reply.protocolVersion() + " " + state.fields() + "\n";
    }

    private String userName() {
        return account == null ? Principal.DEFAULT_NAME : account.name();
    }

    private void acl(List<String> arguments) {
        if (arguments.size() != 1 || !arguments.getFirst().equalsIgnoreCase("whoami")) {
            throw new CommandException("ERR this Sentinel has the users of its node, and takes only ACL WHOAMI");
        }
        reply.bulk(userName());
    }

    /** No command is described. Clients ask in order to find keys, and a Sentinel has none. */
    private void command(List<String> arguments) {
        switch (arguments.isEmpty() ? "list" : arguments.getFirst().toLowerCase(Locale.ROOT)) {
            case "count" -> reply.integer(0);
            case "docs" -> reply.mapHeader(0);
            case "info" -> {
                reply.arrayHeader(arguments.size() - 1);
                arguments.stream().skip(1).forEach(_ -> reply.nullBulk());
            }
            default -> reply.arrayHeader(0);
        }
    }

    /** A client that kills itself still gets its reply. */
    void killedBy(SentinelClient killer) {
        if (killer == this) {
            isEnding = true;
        } else {
            close();
        }
    }

    void tell(Switch change) {
        change.events(OptionalTls.isEncrypted(channel)).forEach(event -> listening.deliver(event, reply));
        send();
        channel.flush();
    }

    private void send() {
        ChannelFuture written = channel.write(Unpooled.wrappedBuffer(reply.takeBytes()));
        if (isEnding) {
            written.addListener(ChannelFutureListener.CLOSE);
        } else if (!channel.isWritable() && channel.flush().bytesBeforeWritable() > UNREAD_BYTES_MAX) {
            close();
        }
    }

    void close() {
        channel.close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!(cause instanceof IOException) || Tls.failure(cause) != null) {
            WARNINGS.warn(
                    "closed the Sentinel's connection of {}: {}",
                    Addresses.text(channel.remoteAddress()),
                    Objects.requireNonNullElse(Tls.failure(cause), cause.toString()));
        }
        close();
    }
}
