package io.ringtail.server.command.admin;

import static io.ringtail.server.command.CommandFlag.ADMIN;
import static io.ringtail.server.command.CommandFlag.ALLOW_BUSY;
import static io.ringtail.server.command.CommandFlag.CONNECTION;
import static io.ringtail.server.command.CommandFlag.LOADING;
import static io.ringtail.server.command.CommandFlag.NOSCRIPT;
import static io.ringtail.server.command.CommandFlag.STALE;

import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.HelpText;
import io.ringtail.server.command.service.Arguments;
import io.ringtail.server.command.service.ReplyValues;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.command.service.Subcommands;
import io.ringtail.server.security.Accounts;
import io.ringtail.server.session.ClientLine;
import io.ringtail.server.session.ReplyMode;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Sessions;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/** {@code CLIENT}: who is connected, and what to do about it. Safe for concurrent use. */
record ClientCommands(Services services, Sessions sessions) {
    static void register(CommandTable table, Services services) {
        ClientCommands commands = new ClientCommands(services, services.sessions());
        Subcommands client = Subcommands.of(table, "client", "connection", "2.4.0", "About clients.")
                .each("O(1)", NOSCRIPT, LOADING, STALE, CONNECTION);
        client.add("capa", -3, ClientCommands::capa, "8.0.0", "Tells what the client can do.",
                        "capability [capability ...]")
                .flags(ALLOW_BUSY);
        client.add("getname", 2, ClientCommands::getname, "2.6.9", "Answers the connection's name.", "");
        client.add("id", 2, call -> call.reply().integer(call.session().id()), "5.0.0",
                "Answers the connection's id.", "");
        client.add("info", 2, commands::info, "6.2.0", "Describes the connection.", "");
        client.add("kill", -3, commands::kill, "2.4.0", "Closes connections.",
                        "<ip:port|<" + ClientFilter.SYNTAX.replace("] [", "]|[") + "> ...>")
                .flags(ADMIN);
        client.add("list", -2, commands::list, "2.4.0", "Describes connections.", ClientFilter.SYNTAX)
                .flags(ADMIN);
        client.add("no-evict", 3, call -> call.session().noEvict(onOff(call)), "7.0.0",
                "Accepted: clients are not evicted.", "ON|OFF")
                .flags(ADMIN);
        client.add("no-touch", 3, call -> call.session().noTouch(onOff(call)), "7.2.0",
                "Accepted: reads leave no trace.", "ON|OFF");
        client.add("pause", -3, commands::pause, "3.0.0", "Holds commands back for a while.", "timeout [WRITE|ALL]")
                .flags(ADMIN);
        client.add("reply", 3, ClientCommands::replyMode, "3.2.0", "Switches replies off and on.", "ON|OFF|SKIP");
        client.add("setinfo", 4, ClientCommands::setinfo, "7.2.0", "Tells the client library's name or version.",
                "LIB-NAME libname|LIB-VER libver");
        client.add("setname", 3, ClientCommands::setname, "2.6.9", "Names the connection.", "connection-name");
        client.add("unblock", -3, commands::unblock, "5.0.0", "Ends a client's wait for elements.",
                        "client-id [TIMEOUT|ERROR]")
                .flags(ADMIN);
        client.add("unpause", 2, commands::unpause, "6.2.0", "Ends CLIENT PAUSE.", "")
                .flags(ADMIN);
        TrackingCommands.addTo(client, services);
        HelpText.addTo(client.container());
    }

    private static boolean onOff(Call call) {
        boolean on = Arguments.isFirstOf(call, 2, "ON", "OFF");
        call.reply().ok();
        return on;
    }

    /** No node says REDIRECT, so a capability is only shown. Unknown ones are passed over, as in Valkey. */
    private static void capa(Call call) {
        for (int i = 2; i < call.count(); i++) {
            if (call.is(i, "REDIRECT")) {
                call.session().announceRedirects();
            }
        }
        call.reply().ok();
    }

    private static void getname(Call call) {
        String name = call.session().name();
        ReplyValues.write(call.reply(), name.isEmpty() ? null : name);
    }

    private static void setname(Call call) {
        call.session().name(ConnectionCommands.word(call, 2, "Client names"));
        call.reply().ok();
    }

    private static void setinfo(Call call) {
        boolean isName = call.is(2, "LIB-NAME");
        if (!isName && !call.is(2, "LIB-VER")) {
            throw new CommandException("ERR Unrecognized option '" + call.text(2) + "'");
        }
        String value = ConnectionCommands.word(call, 3, call.text(2).toLowerCase(Locale.ROOT));
        if (isName) {
            call.session().libraryName(value);
        } else {
            call.session().libraryVersion(value);
        }
        call.reply().ok();
    }

    private static void replyMode(Call call) {
        Session session = call.session();
        if (call.is(2, "ON")) {
            session.replyMode(ReplyMode.ON);
        } else if (call.is(2, "OFF")) {
            session.replyMode(ReplyMode.OFF);
        } else if (call.is(2, "SKIP")) {
            session.replyMode(session.replyMode() == ReplyMode.OFF ? ReplyMode.OFF : ReplyMode.SKIP_THIS);
        } else {
            throw CommandException.SYNTAX;
        }
        call.reply().ok();
    }

    private void unblock(Call call) {
        Arguments.checkAtMost(call, 4);
        if (call.count() == 4 && !call.is(3, "TIMEOUT") && !call.is(3, "ERROR")) {
            throw new CommandException("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
        }
        long id = call.integer(2);
        List<Session> found =
                services.sessions().all().stream().filter(each -> each.id() == id && each.isBlocked()).toList();
        found.forEach(waiting -> waiting.connection().unblock(call.count() == 4 && call.is(3, "ERROR")));
        call.reply().integer(found.size());
    }

    private void info(Call call) {
        call.reply().verbatim("txt", ClientLine.of(call.session()) + "\n");
    }

    private void list(Call call) {
        Predicate<Session> wanted = ClientFilter.forList(call, services.security().accounts());
        StringBuilder text = new StringBuilder();
        for (Session session : sessions.all()) {
            if (wanted.test(session)) {
                text.append(ClientLine.of(session)).append('\n');
            }
        }
        call.reply().verbatim("txt", text.toString());
    }

    private void kill(Call call) {
        if (call.count() == 3) {
            String address = call.text(2);
            for (Session session : sessions.all()) {
                if (session.peer().equals(address)) {
                    Accounts.disconnect(session, call.session());
                    call.reply().ok();
                    return;
                }
            }
            throw new CommandException("ERR No such client");
        }
        Predicate<Session> wanted = ClientFilter.forKill(call, services.security().accounts());
        List<Session> killed = sessions.all().stream().filter(wanted).toList();
        killed.forEach(session -> Accounts.disconnect(session, call.session()));
        call.reply().integer(killed.size());
    }

    private void pause(Call call) {
        boolean everything = true;
        if (call.count() == 4) {
            everything = call.is(3, "ALL");
            if (!everything && !call.is(3, "WRITE")) {
                throw new CommandException("ERR CLIENT PAUSE mode must be WRITE or ALL");
            }
        } else if (call.count() != 3) {
            throw CommandException.SYNTAX;
        }
        long millis = Arguments.timeoutMillis(call, 2);
        long now = System.currentTimeMillis();
        if (millis > Long.MAX_VALUE - now) {
            throw new CommandException("ERR timeout is out of range");
        }
        services.pause().begin(everything, now + millis, now);
        call.reply().ok();
    }

    private void unpause(Call call) {
        services.pause().end();
        for (Session session : sessions.all()) {
            if (session.isPostponed()) {
                session.connection().resume();
            }
        }
        call.reply().ok();
    }
}
