package io.ringtail.server.command.admin;

import static io.ringtail.server.command.CommandFlag.ALLOW_BUSY;
import static io.ringtail.server.command.CommandFlag.FAST;
import static io.ringtail.server.command.CommandFlag.LOADING;
import static io.ringtail.server.command.CommandFlag.NOSCRIPT;
import static io.ringtail.server.command.CommandFlag.NO_MULTI;
import static io.ringtail.server.command.CommandFlag.READONLY;
import static io.ringtail.server.command.CommandFlag.RUNS_QUEUE;
import static io.ringtail.server.command.CommandFlag.SKIP_SLOWLOG;
import static io.ringtail.server.command.CommandFlag.STALE;

import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.WatchedKey;

/**
 * {@code MULTI} to {@code EXEC}, and {@code WATCH}.
 *
 * <p>{@code WATCH} keeps the version of what a key holds, and {@code EXEC} looks whether it is still that; so nothing
 * has to be noted when keys are written. Of a key that is not there it keeps an
 * {@link io.ringtail.cluster.view.Absence}.
 *
 * <p>Safe for concurrent use.
 */
final class TransactionCommands {
    private static final String GROUP = "transactions";

    private TransactionCommands() {}

    static void register(CommandTable table) {
        table.add("multi", 1, TransactionCommands::multi)
                .flags(NOSCRIPT, LOADING, STALE, FAST, NO_MULTI, ALLOW_BUSY)
                .neverQueued()
                .docs(GROUP, "1.2.0", "O(1)", "Begins a transaction.", "");
        table.add("exec", 1, TransactionCommands::exec)
                .flags(NOSCRIPT, LOADING, STALE, SKIP_SLOWLOG, RUNS_QUEUE)
                .neverQueued()
                .docs(GROUP, "1.2.0", "Depends on the commands", "Runs the commands of a transaction.", "");
        table.add("discard", 1, TransactionCommands::discard)
                .flags(NOSCRIPT, LOADING, STALE, FAST, ALLOW_BUSY)
                .neverQueued()
                .docs(GROUP, "2.0.0", "O(N), N commands", "Forgets a transaction.", "");
        table.add("watch", -2, TransactionCommands::watch)
                .flags(NOSCRIPT, LOADING, STALE, FAST, NO_MULTI, ALLOW_BUSY, READONLY)
                .neverQueued()
                .keys(1, -1, 1)
                .docs(GROUP, "2.2.0", "O(N), N keys", "Has EXEC do nothing if a key has changed by then.",
                        "key [key ...]");
        table.add("unwatch", 1, TransactionCommands::unwatch)
                .flags(NOSCRIPT, LOADING, STALE, FAST, ALLOW_BUSY)
                .docs(GROUP, "2.2.0", "O(1)", "Forgets the watched keys.", "");
    }

    private static void multi(Call call) {
        if (call.session().transaction() != null) {
            throw new CommandException("ERR MULTI calls can not be nested");
        }
        call.session().beginTransaction();
        call.reply().ok();
    }

    private static void discard(Call call) {
        if (call.session().transaction() == null) {
            throw new CommandException("ERR DISCARD without MULTI");
        }
        call.session().endTransaction();
        call.reply().ok();
    }

    private static void watch(Call call) {
        Session session = call.session();
        if (session.transaction() != null) {
            throw new CommandException("ERR WATCH inside MULTI is not allowed");
        }
        call.checkKeys(1, 1);
        // All are read before any is kept: a cold read begins this command again.
        WatchedKey[] seen = new WatchedKey[call.count() - 1];
        for (int i = 1; i < call.count(); i++) {
            seen[i - 1] = WatchedKey.read(
                    call.data(), call.database(), call.bytes(i), call.record(), call.collection(), call.trees()::entriesVersion);
        }
        for (WatchedKey key : seen) {
            session.watch(key);
        }
        call.reply().ok();
    }

    private static void unwatch(Call call) {
        Session session = call.job().session();
        if (session != null) {
            session.unwatch();
        }
        call.reply().ok();
    }

    /** Behind {@code MULTI} the queued commands run in its place. */
    private static void exec(Call call) {
        throw new CommandException("ERR EXEC without MULTI");
    }
}
