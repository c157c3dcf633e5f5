package io.ringtail.server.command.migrate;

import io.ringtail.cluster.view.Pause;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.service.NodeIds;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Setting;
import io.ringtail.server.config.Settings;
import io.ringtail.server.remote.ClientTls;
import io.ringtail.server.remote.Endpoint;
import io.ringtail.server.remote.RemoteServer;
import io.ringtail.server.tls.Tls;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** {@code MIGRATE}: reads the arguments, and leaves the work to {@link MovedKeys}. Stateless. */
public final class MigrateCommand {
    private static final int KEY = 3;
    private static final int OPTIONS = 6;
    private static final int USUAL_TIMEOUT_MILLIS = 1000;

    private MigrateCommand() {}

    public static void register(CommandTable table, Services services) {
        // With OVERWRITES and KEYWISE it stays at its client's node. Its parts find their own places.
        table.add("migrate", -OPTIONS, call -> migrate(call, services))
                .flags(CommandFlag.WRITE, CommandFlag.OVERWRITES, CommandFlag.KEYWISE)
                .flags(CommandFlag.NO_MULTI, CommandFlag.NOSCRIPT)
                .keys(KEY, KEY, 1)
                .keyFinder(MigrateCommand::findKeys)
                .docs("generic", "2.6.0", "O(N), N bytes of the values", "Moves keys to a Redis or another Ringtail.",
                        "host port key destination-db timeout [COPY] [REPLACE] [AUTH password|AUTH2 username password]"
                                + " [KEYS key [key ...]]");
    }

    private static void findKeys(Request request, IntConsumer keys) {
        for (int i = OPTIONS; i < request.count(); i += request.is(i, "AUTH2") ? 3 : request.is(i, "AUTH") ? 2 : 1) {
            if (request.is(i, "KEYS")) {
                IntStream.range(i + 1, request.count()).forEach(keys);
                return;
            }
        }
        keys.accept(KEY);
    }

    private static void migrate(Call call, Services services) {
        boolean copies = false;
        boolean replaces = false;
        List<List<byte[]>> greeting = new ArrayList<>();
        int i = OPTIONS;
        for (; i < call.count() && !call.is(i, "KEYS"); i++) {
            if (call.is(i, "COPY")) {
                copies = true;
            } else if (call.is(i, "REPLACE")) {
                replaces = true;
            } else if (call.is(i, "AUTH") && i + 1 < call.count()) {
                greeting.add(RemoteServer.request("AUTH", call.bytes(++i)));
            } else if (call.is(i, "AUTH2") && i + 2 < call.count()) {
                greeting.add(RemoteServer.request("AUTH", call.bytes(++i), call.bytes(++i)));
            } else {
                throw CommandException.SYNTAX;
            }
        }
        if (i < call.count() && call.request().size(KEY) > 0) {
            throw new CommandException(
                    "ERR When using MIGRATE KEYS option, the key argument must be set to the empty string");
        }
        greeting.add(RemoteServer.request("SELECT", call.integer(4)));
        int timeoutMillis = Math.clamp(call.integer(5), 0, Integer.MAX_VALUE);
        Endpoint target = new Endpoint(call.text(1), Math.clamp(call.integer(2), -1, 1 << 16), null, null,
                tls(services.configuration()), timeoutMillis == 0 ? USUAL_TIMEOUT_MILLIS : timeoutMillis);
        Deque<byte[]> keys = new ArrayDeque<>();
        findKeys(call.request(), index -> keys.add(call.key(index).userKey()));
        if (!call.execution().client().pending.isEmpty()) {
            throw Pause.BUSY.restart();
        }
        long clusterId = NodeIds.member(services).ring().topology().clusterId();
        MovedKeys.Order order = new MovedKeys.Order(call.request().copy(), target, greeting, copies, replaces);
        call.job().runInParts(new MovedKeys(order, clusterId, call.database(), keys));
        throw Pause.CALLBACK.restart();
    }

    /** As in Redis: with {@code tls-cluster}, the target is trusted as another node would be. */
    private static @Nullable ClientTls tls(Configuration settings) {
        if (!settings.isYes(Settings.TLS_CLUSTER)) {
            return null;
        }
        boolean hasOwn = settings.differs(Settings.TLS_CLIENT_CERT_FILE);
        Setting password = hasOwn ? Settings.TLS_CLIENT_KEY_FILE_PASS : Settings.TLS_KEY_FILE_PASS;
        return new ClientTls(
                Tls.authorityPlaces(settings),
                settings.path(hasOwn ? Settings.TLS_CLIENT_CERT_FILE : Settings.TLS_CERT_FILE),
                settings.path(hasOwn ? Settings.TLS_CLIENT_KEY_FILE : Settings.TLS_KEY_FILE),
                new ClientTls.KeyPassword(settings.text(password), password.name()),
                null,
                ClientTls.Check.AUTHORITY);
    }
}
