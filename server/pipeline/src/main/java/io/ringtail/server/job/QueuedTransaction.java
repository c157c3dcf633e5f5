package io.ringtail.server.job;

import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.session.Transaction;
import io.ringtail.server.session.WatchedKey;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;

/** A transaction that {@code EXEC} has taken over: its commands, looked up once, and its watched keys. Immutable. */
public final class QueuedTransaction {

    private final Transaction transaction;
    private final List<WatchedKey> watched;
    private final Command[] commands;

    public QueuedTransaction(CommandTable table, Transaction transaction, List<WatchedKey> watched) {
        this.transaction = transaction;
        this.watched = watched;
        commands = new Command[transaction.queue().size()];
        for (int i = 0; i < commands.length; i++) {
            commands[i] = table.require(request(i));
        }
    }

    /** Of commands that another node has sent, or that are a part of a client's transaction. */
    public static QueuedTransaction of(CommandTable table, List<Request> requests, List<WatchedKey> watched) {
        return new QueuedTransaction(table, Transaction.of(requests), watched);
    }

    public Transaction transaction() {
        return transaction;
    }

    public List<WatchedKey> watched() {
        return watched;
    }

    public int count() {
        return commands.length;
    }

    public Command command(int index) {
        return commands[index];
    }

    public Request request(int index) {
        return transaction.queue().get(index);
    }

    public boolean any(Predicate<Command> wanted) {
        for (Command command : commands) {
            if (wanted.test(command)) {
                return true;
            }
        }
        return false;
    }

    /** Whether it changes its client's database. */
    public boolean selects() {
        return any(command -> command.name().equals("select"));
    }

    /** Whether a command of a cluster's transaction may go on at another thread: a script, or a long read. */
    public static boolean maySuspend(Command command) {
        return command.has(CommandFlag.SCRIPT) || isLongRead(command);
    }

    public static boolean isLongRead(Command command) {
        return command.has(CommandFlag.COMPUTES)
                || (command.has(CommandFlag.WORKER) && command.has(CommandFlag.READONLY));
    }

    /**
     * The indexes of the commands that are {@linkplain #isDeferred deferred}. The last questions about cached scripts
     * are deferred too if they follow {@code SCRIPT FLUSH}, so that the flush may come behind the commit.
     */
    public BitSet deferred() {
        BitSet deferred = new BitSet();
        BitSet lastQuestions = new BitSet();
        boolean isFlushed = false;
        for (int i = 0; i < commands.length; i++) {
            deferred.set(i, isDeferred(commands[i]));
            switch (commands[i].fullName()) {
                case "script|flush" -> isFlushed = true;
                case "script|exists", "script|show" -> lastQuestions.set(i, isFlushed);
                case "script|load", "eval", "eval_ro" -> lastQuestions.clear();
                default -> {}
            }
        }
        deferred.or(lastQuestions);
        return deferred;
    }

    /** Whether a command is no part of the commit. It runs behind the commit, unless its concern puts it first. */
    public static boolean isDeferred(Command command) {
        if (command.has(CommandFlag.READONLY) || command.has(CommandFlag.WRITE) || command.has(CommandFlag.PUBLISHES)) {
            return false;
        }
        // These have no effect, or later commands depend on it.
        return switch (command.fullName()) {
            case "select", "hello", "ping", "echo", "script|load", "script|exists", "script|show" -> false;
            default -> true;
        };
    }
}
