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
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.CommandTraits;
import io.ringtail.server.command.HelpText;
import io.ringtail.server.command.service.Arguments;
import io.ringtail.server.command.service.Fields;
import io.ringtail.server.command.service.ReplyValues;
import io.ringtail.server.command.service.Subcommands;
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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** {@code ACL}. Safe for concurrent use. */
record AclCommands(CommandTable table, Security security) {
    private static final int PASSWORD_BITS_MAX = 4096;

    private interface Change {
        void make(Users users) throws IOException;
    }

    static void register(CommandTable table, Security security) {
        AclCommands commands = new AclCommands(table, security);
        Subcommands acl = Subcommands.of(table, "acl", "server", "6.0.0", "About users.")
                .each("O(N), N rules or entries", NOSCRIPT, LOADING, STALE);
        acl.add("cat", -2, commands::cat, "Lists the categories, or the commands of one.", "[category]");
        acl.add("deluser", -3, commands::deluser, "Deletes users on all nodes.", "username [username ...]")
                .flags(ADMIN, WORKER);
        acl.add("dryrun", -4, commands::dryrun, "7.0.0", "Tells whether a user may run a command.",
                "username command [arg [arg ...]]").flags(ADMIN);
        acl.add("genpass", -2, AclCommands::genpass, "Answers a random password.", "[bits]");
        acl.add("getuser", 3, commands::getuser, "Describes a user.", "username").flags(ADMIN);
        acl.add("list", 2, commands::list, "Answers the rules of all users.", "").flags(ADMIN);
        acl.add("load", 2, commands::load, "Gives all nodes the users of the aclfile.", "").flags(ADMIN, WORKER);
        acl.add("log", -2, commands::log, "Lists what this node has refused.", "[count|RESET]").flags(ADMIN);
        acl.add("save", 2, commands::save, "Writes the users to the aclfile.", "").flags(ADMIN, WORKER);
        acl.add("setuser", -3, commands::setuser, "Creates or changes a user on all nodes.",
                "username [rule [rule ...]]").flags(ADMIN, WORKER);
        acl.add("users", 2, commands::users, "Answers the names of all users.", "").flags(ADMIN);
        acl.add("whoami", 2, call -> call.reply().bulk(Topic.bytes(call.session().userName())),
                "Answers the connection's user.", "").flags(CONNECTION);
        HelpText.addTo(acl.container());
    }

    private static List<String> words(Call call, int first) {
        return IntStream.range(first, call.count()).mapToObj(i -> Topic.text(call.bytes(i))).toList();
    }

    private static boolean hasOptional(Call call) {
        Arguments.checkAtMost(call, 3);
        return call.count() == 3;
    }

    private static void answer(ReplyWriter reply, List<String> texts) {
        ReplyValues.write(reply, texts.stream().map(Topic::bytes).toList());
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
        Fields fields = new Fields().add("flags", new LinkedHashSet<>(user.flags())).add("passwords", user.hashes());
        List<Fields> others = user.selectors().stream().skip(1).map(each -> describe(each, new Fields())).toList();
        describe(user.selectors().getFirst(), fields).add("selectors", others);
        if (user.limits().clientsMax() > 0) {
            fields.add("maxclients", user.limits().clientsMax());
        }
        if (user.limits().commandsPerSecondMax() > 0) {
            fields.add("maxrate", user.limits().commandsPerSecondMax());
        }
        fields.writeTo(reply);
    }

    /** Clients of Redis know no field for databases, so only a selector that lacks some has it. */
    private static Fields describe(Selector selector, Fields into) {
        into.add("commands", Topic.bytes(selector.commandsText()))
                .add("keys", Topic.bytes(selector.keysText()))
                .add("channels", Topic.bytes(selector.channelsText()));
        String databases = selector.databasesText();
        return databases.isEmpty() ? into : into.add("databases", databases.replace("resetdbs", ""));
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
        Request tried = Arguments.request(call, 3);
        Command command = table.resolve(tried);
        if (command == null || (command.subcommandIndex() != null && tried.count() > 1)) {
            throw new CommandException("ERR Command '" + call.quoted(3) + "' not found");
        }
        if (!command.takes(tried.count())) {
            throw CommandException.wrongArity(command.fullName());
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
        ReplyValues.write(reply, lines.stream().map(AclCommands::describe).toList());
    }

    private static Fields describe(DenialLog.Line line) {
        return new Fields()
                .add("count", line.count())
                .add("reason", line.refused().reason())
                .add("context", line.refused().context())
                .add("object", Topic.bytes(line.refused().object()))
                .add("username", Topic.bytes(line.refused().userName()))
                .add("age-seconds", (System.currentTimeMillis() - line.updatedMillis()) / 1000.0)
                .add("client-info", line.client())
                .add("entry-id", line.id())
                .add("timestamp-created", line.createdMillis())
                .add("timestamp-last-updated", line.updatedMillis());
    }
}
