package io.ringtail.server.command.admin;

import static io.ringtail.server.command.CommandFlag.ADMIN;
import static io.ringtail.server.command.CommandFlag.CONNECTION;
import static io.ringtail.server.command.CommandFlag.LOADING;
import static io.ringtail.server.command.CommandFlag.NOSCRIPT;
import static io.ringtail.server.command.CommandFlag.STALE;
import static io.ringtail.server.command.CommandFlag.WORKER;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandHandler;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.CommandTraits;
import io.ringtail.server.command.HelpText;
import io.ringtail.server.config.FileFailure;
import io.ringtail.server.security.Account;
import io.ringtail.server.security.Denial;
import io.ringtail.server.security.DenialLog;
import io.ringtail.server.security.Security;
import io.ringtail.server.security.Selector;
import io.ringtail.server.security.User;
import io.ringtail.server.security.Users;
import io.ringtail.server.session.Topic;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** {@code ACL}. Safe for concurrent use. */
final class AclCommands {
    private static final String GROUP = "server";
    private static final int PASSWORD_BITS_MAX = 4096;

    private interface Change {
        void make(Users users) throws IOException;
    }

    private final CommandTable table;
    private final Security security;

    private AclCommands(CommandTable table, Security security) {
        this.table = table;
        this.security = security;
    }

    static void register(CommandTable table, Security security) {
        AclCommands commands = new AclCommands(table, security);
        Command acl = table.container("acl").docs(GROUP, "6.0.0", "Depends on the subcommand", "About users.", "");
        add(acl, "cat", -2, commands::cat, "Lists the categories, or the commands of one.", "[category]");
        add(acl, "deluser", -3, commands::deluser, "Deletes users on all nodes.", "username [username ...]")
                .flags(ADMIN, WORKER);
        add(acl, "dryrun", -4, commands::dryrun, "Tells whether a user may run a command.",
                "username command [arg [arg ...]]").flags(ADMIN);
        add(acl, "genpass", -2, AclCommands::genpass, "Answers a random password.", "[bits]");
        add(acl, "getuser", 3, commands::getuser, "Describes a user.", "username").flags(ADMIN);
        add(acl, "list", 2, commands::list, "Answers the rules of all users.", "").flags(ADMIN);
        add(acl, "load", 2, commands::load, "Gives all nodes the users of the aclfile.", "").flags(ADMIN, WORKER);
        add(acl, "log", -2, commands::log, "Lists what this node has refused.", "[count|RESET]").flags(ADMIN);
        add(acl, "save", 2, commands::save, "Writes the users to the aclfile.", "").flags(ADMIN, WORKER);
        add(acl, "setuser", -3, commands::setuser, "Creates or changes a user on all nodes.",
                "username [rule [rule ...]]").flags(ADMIN, WORKER);
        add(acl, "users", 2, commands::users, "Answers the names of all users.", "").flags(ADMIN);
        add(acl, "whoami", 2, call -> call.reply().bulk(Topic.bytes(call.session().userName())),
                "Answers the connection's user.", "").flags(CONNECTION);
        HelpText.addTo(acl);
    }

    private static Command add(
            Command acl, String name, int arity, CommandHandler handler, String summary, String syntax) {
        return acl.subcommand(name, arity, handler)
                .flags(NOSCRIPT, LOADING, STALE)
                .docs(GROUP, name.equals("dryrun") ? "7.0.0" : "6.0.0", "O(N), N rules or entries", summary, syntax);
    }

    private static List<String> words(Call call, int first) {
        return IntStream.range(first, call.count()).mapToObj(i -> Topic.text(call.bytes(i))).toList();
    }

    private static boolean hasOptional(Call call) {
        if (call.count() > 3) {
            throw new CommandException("ERR unknown subcommand or wrong number of arguments for '" + call.quoted(1)
                    + "'. Try ACL HELP.");
        }
        return call.count() == 3;
    }

    private static void answer(ReplyWriter reply, List<String> texts) {
        reply.arrayHeader(texts.size());
        texts.forEach(text -> reply.bulk(Topic.bytes(text)));
    }

    private static void field(ReplyWriter reply, String name, String text) {
        reply.bulk(name);
        reply.bulk(Topic.bytes(text));
    }

    private static void field(ReplyWriter reply, String name, long number) {
        reply.bulk(name);
        reply.integer(number);
    }

    private void changeEverywhere(Change change) {
        security.checkAllUpgraded();
        try {
            change.make(security.users());
        } catch (IOException e) {
            throw new CommandException("ERR " + e.getMessage());
        }
        security.awaitTold();
    }

    private void setuser(Call call) {
        changeEverywhere(users -> users.set(Topic.text(call.bytes(2)), words(call, 3)));
        call.reply().ok();
    }

    private void deluser(Call call) {
        changeEverywhere(users -> call.reply().integer(users.delete(words(call, 2), call.session())));
    }

    private void load(Call call) {
        changeEverywhere(users -> users.load(call.session()));
        call.reply().ok();
    }

    private void save(Call call) {
        try {
            security.users().save();
        } catch (IOException e) {
            throw new CommandException("ERR the aclfile cannot be written: " + FileFailure.reason(e));
        }
        call.reply().ok();
    }

    private void users(Call call) {
        answer(call.reply(), security.accounts().all().stream().map(Account::name).toList());
    }

    private void list(Call call) {
        answer(call.reply(), security.accounts().all().stream()
                .map(account -> "user " + account.name() + " " + account.user().text())
                .toList());
    }

    private void getuser(Call call) {
        Account account = security.accounts().find(Topic.text(call.bytes(2)));
        ReplyWriter reply = call.reply();
        if (account == null) {
            reply.nullBulk();
            return;
        }
        User user = account.user();
        reply.mapHeader(3 + fieldCount(user.selectors().getFirst()));
        reply.bulk("flags");
        reply.setHeader(user.flags().size());
        user.flags().forEach(reply::bulk);
        reply.bulk("passwords");
        answer(reply, user.hashes());
        describe(reply, user.selectors().getFirst());
        reply.bulk("selectors");
        reply.arrayHeader(user.selectors().size() - 1);
        for (Selector selector : user.selectors().subList(1, user.selectors().size())) {
            reply.mapHeader(fieldCount(selector));
            describe(reply, selector);
        }
    }

    private static void describe(ReplyWriter reply, Selector selector) {
        field(reply, "commands", selector.commandsText());
        field(reply, "keys", selector.keysText());
        field(reply, "channels", selector.channelsText());
        if (!selector.databasesText().isEmpty()) {
            field(reply, "databases", selector.databasesText().replace("resetdbs", ""));
        }
    }

    /** Clients of Redis know no field for databases, so only a selector that lacks some has it. */
    private static int fieldCount(Selector selector) {
        return selector.databasesText().isEmpty() ? 3 : 4;
    }

    private void cat(Call call) {
        if (!hasOptional(call)) {
            answer(call.reply(), CommandTraits.CATEGORIES);
            return;
        }
        String category = call.quoted(2).toLowerCase(Locale.ROOT);
        if (!CommandTraits.CATEGORIES.contains(category)) {
            throw new CommandException("ERR Unknown category '" + call.quoted(2) + "'");
        }
        answer(call.reply(), CommandTraits.inCategory(table, category).stream().map(Command::fullName).toList());
    }

    private static void genpass(Call call) {
        long bits = hasOptional(call) ? call.integer(2) : 256;
        if (bits < 1 || bits > PASSWORD_BITS_MAX) {
            throw new CommandException(
                    "ERR ACL GENPASS argument must be the number of bits, from 1 to " + PASSWORD_BITS_MAX);
        }
        byte[] random = new byte[Math.ceilDiv((int) bits, 8)];
        new SecureRandom().nextBytes(random);
        call.reply().bulk(HexFormat.of().formatHex(random).substring(0, Math.ceilDiv((int) bits, 4)));
    }

    private void dryrun(Call call) {
        Account account = security.accounts().find(Topic.text(call.bytes(2)));
        if (account == null) {
            throw new CommandException("ERR User '" + call.quoted(2) + "' not found");
        }
        Request tried = Request.of(IntStream.range(3, call.count()).mapToObj(call::bytes).toArray(byte[][]::new));
        Command command = table.resolve(tried);
        if (command == null || (command.subcommandIndex() != null && tried.count() > 1)) {
            throw new CommandException("ERR Command '" + call.quoted(3) + "' not found");
        }
        if (!command.takes(tried.count())) {
            throw new CommandException("ERR wrong number of arguments for '" + command.fullName() + "' command");
        }
        Denial denial = account.user().check(command, tried, call.database());
        if (denial == null) {
            call.reply().ok();
        } else {
            call.reply().bulk(Topic.bytes(denial.explanation()));
        }
    }

    private void log(Call call) {
        ReplyWriter reply = call.reply();
        if (hasOptional(call) && call.is(2, "RESET")) {
            security.log().clear();
            reply.ok();
            return;
        }
        List<DenialLog.Line> lines = security.log().newest(hasOptional(call) ? call.integer(2) : 10);
        reply.arrayHeader(lines.size());
        for (DenialLog.Line line : lines) {
            reply.mapHeader(10);
            field(reply, "count", line.count());
            field(reply, "reason", line.refused().reason());
            field(reply, "context", line.refused().context());
            field(reply, "object", line.refused().object());
            field(reply, "username", line.refused().userName());
            reply.bulk("age-seconds");
            reply.doubleValue((System.currentTimeMillis() - line.updatedMillis()) / 1000.0);
            reply.bulk("client-info");
            reply.bulk(line.client());
            field(reply, "entry-id", line.id());
            field(reply, "timestamp-created", line.createdMillis());
            field(reply, "timestamp-last-updated", line.updatedMillis());
        }
    }
}
