package io.ringtail.server.command.admin;

import static io.ringtail.server.command.CommandFlag.ALLOW_BUSY;
import static io.ringtail.server.command.CommandFlag.CONNECTION;
import static io.ringtail.server.command.CommandFlag.FAST;
import static io.ringtail.server.command.CommandFlag.LOADING;
import static io.ringtail.server.command.CommandFlag.NOSCRIPT;
import static io.ringtail.server.command.CommandFlag.NO_AUTH;
import static io.ringtail.server.command.CommandFlag.STALE;
import static io.ringtail.server.command.CommandFlag.WHILE_SUBSCRIBED;

import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.data.KeyCommands;
import io.ringtail.server.command.service.Arguments;
import io.ringtail.server.command.service.Fields;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.config.Settings;
import io.ringtail.server.security.Account;
import io.ringtail.server.session.ClientLine;
import io.ringtail.server.session.Principal;
import io.ringtail.server.session.ReplyMode;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Topic;

/** The commands about the connection itself: who is there, which database, which protocol. Safe for concurrent use. */
record ConnectionCommands(Services services) {
    private static final String GROUP = "connection";
    private static final String HELLO_NEEDS_LOGIN = "NOAUTH HELLO must be called with the client already authenticated,"
            + " otherwise the HELLO <proto> AUTH <user> <pass> option can be used to authenticate the client and select"
            + " the RESP protocol version at the same time";
    private static final CommandException WRONG_PASSWORD =
            new CommandException("WRONGPASS invalid username-password pair or user is disabled.");

    static void register(CommandTable table, Services services) {
        ConnectionCommands commands = new ConnectionCommands(services);
        table.add("ping", -1, ConnectionCommands::ping)
                .flags(FAST, STALE, WHILE_SUBSCRIBED)
                .docs(GROUP, "1.0.0", "O(1)", "Answers PONG, or the message.", "[message]");
        table.add("echo", 2, call -> call.reply().bulk(call.request().array(), call.request().offset(1), call.request().size(1)))
                .flags(FAST, LOADING, STALE)
                .docs(GROUP, "1.0.0", "O(1)", "Answers the message.", "message");
        table.add("auth", -2, commands::auth)
                .flags(NOSCRIPT, LOADING, STALE, FAST, NO_AUTH, ALLOW_BUSY, CONNECTION)
                .docs(GROUP, "1.0.0", "O(1)", "Authenticates the connection.", "[username] password");
        table.add("hello", -1, commands::hello)
                .flags(NOSCRIPT, LOADING, STALE, FAST, NO_AUTH, ALLOW_BUSY, CONNECTION)
                .docs(GROUP, "6.0.0", "O(1)", "Agrees on the protocol, and says who the server is.",
                        "[protover [AUTH username password] [SETNAME clientname]]");
        table.add("quit", -1, ConnectionCommands::quit)
                .flags(ALLOW_BUSY, NOSCRIPT, LOADING, STALE, FAST, NO_AUTH, WHILE_SUBSCRIBED)
                .neverQueued()
                .docs(GROUP, "1.0.0", "O(1)", "Closes the connection.", "");
        table.add("reset", 1, commands::reset)
                .flags(NOSCRIPT, LOADING, STALE, FAST, NO_AUTH, ALLOW_BUSY, WHILE_SUBSCRIBED)
                .neverQueued()
                .docs(GROUP, "6.2.0", "O(1)", "Makes the connection as it was when new.", "");
        table.add("select", 2, commands::select)
                .flags(LOADING, STALE, FAST)
                .docs(GROUP, "1.0.0", "O(1)", "Changes the selected database.", "index");
        for (String name : new String[] {"readonly", "readwrite", "asking"}) {
            table.add(name, 1, call -> call.reply().ok())
                    .flags(LOADING, STALE, FAST)
                    .docs("cluster", "3.0.0", "O(1)", "Accepted and of no effect: every node serves every key.", "");
        }
    }

    private static void ping(Call call) {
        if (call.count() > 2) {
            throw CommandException.wrongArity("ping");
        }
        Session session = call.job().session();
        if (session != null && session.isSubscribed() && session.protocolVersion() == 2) {
            call.reply().arrayHeader(2);
            call.reply().bulk("pong");
            call.reply().bulk(call.count() == 2 ? call.bytes(1) : new byte[0]);
        } else if (call.count() == 2) {
            call.reply().bulk(call.request().array(), call.request().offset(1), call.request().size(1));
        } else {
            call.reply().pong();
        }
    }

    private void auth(Call call) {
        if (call.count() > 3) {
            throw CommandException.SYNTAX;
        }
        if (call.count() == 2 && !services.security().accounts().defaultAccount().user().needsPassword()) {
            throw new CommandException("ERR AUTH <password> called without any password configured for the default user. "
                    + "Are you sure your configuration is correct?");
        }
        byte[] name = call.count() == 3 ? call.bytes(1) : Topic.bytes(Principal.DEFAULT_NAME);
        services.security().logins().logIn(call.session(), authenticate(call, name, call.bytes(call.count() - 1)));
        call.reply().ok();
    }

    private Account authenticate(Call call, byte[] name, byte[] password) {
        Account account = services.security().authenticate(name, password, () -> ClientLine.of(call.session()));
        if (account == null) {
            throw WRONG_PASSWORD;
        }
        return account;
    }

    private void hello(Call call) {
        int version = call.reply().protocolVersion();
        if (call.count() > 1) {
            long asked = Arguments.integer(call, 1, "ERR Protocol version is not an integer or out of range");
            if (asked < 2 || asked > 3) {
                throw new CommandException("NOPROTO unsupported protocol version");
            }
            version = (int) asked;
        }
        if (call.job().session() == null) {
            // It only chooses the protocol for the rest of a transaction. Its client's node answers it.
            call.reply().protocolVersion(version);
            call.reply().ok();
            return;
        }
        Session session = call.session();
        Account user = null;
        String name = null;
        for (int i = 2; i < call.count(); i++) {
            if (call.is(i, "AUTH") && i + 2 < call.count()) {
                user = authenticate(call, call.bytes(i + 1), call.bytes(i + 2));
                i += 2;
            } else if (call.is(i, "SETNAME") && i + 1 < call.count()) {
                name = word(call, i + 1, "Client names");
                i++;
            } else {
                throw new CommandException("ERR Syntax error in HELLO option '" + call.text(i) + "'");
            }
        }
        if (user != null) {
            services.security().logins().logIn(session, user);
        } else if (!session.isAuthenticated()
                && services.security().logins().refusal(session, HELLO_NEEDS_LOGIN) instanceof String error) {
            throw new CommandException(error);
        }
        if (name != null) {
            session.name(name);
        }
        session.protocolVersion(version);
        call.reply().protocolVersion(version);
        new Fields()
                .add("server", "redis")
                .add("version", services.configuration().text(Settings.REDIS_VERSION))
                .add("proto", version)
                .add("id", session.id())
                .add("mode", services.maps().knowsClusters(session) ? "cluster" : "standalone")
                .add("role", "master")
                .add("modules", ModuleList.fields())
                .writeTo(call.reply());
    }

    /** Argument {@code index} as a name, which has no spaces and nothing that is not printable. */
    static String word(Call call, int index, String what) {
        String name = call.text(index);
        if (!name.chars().allMatch(c -> c >= '!' && c <= '~')) {
            throw new CommandException("ERR " + what + " cannot contain spaces, newlines or special characters.");
        }
        return name;
    }

    private static void quit(Call call) {
        call.session().closeAfterReplies();
        call.reply().ok();
    }

    private void reset(Call call) {
        Session session = call.session();
        session.endTransaction();
        session.state().readLevel(null);
        session.state().writeLevel(null);
        services.sessions().stopMonitor(session);
        services.messaging().forget(session);
        session.database(0);
        session.name("");
        session.noEvict(false);
        session.noTouch(false);
        session.replyMode(ReplyMode.ON);
        session.protocolVersion(2);
        services.security().logins().begin(session, services.security().accounts().isOpen());
        call.reply().protocolVersion(2);
        call.reply().simpleString("RESET");
    }

    private void select(Call call) {
        call.select(KeyCommands.database(call, 1));
        call.reply().ok();
    }
}
