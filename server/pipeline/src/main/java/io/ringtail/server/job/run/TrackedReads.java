package io.ringtail.server.job.run;

import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyPositions;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.QueuedTransaction;
import io.ringtail.server.messaging.Tracking;
import io.ringtail.server.session.Topic;
import io.ringtail.server.session.Tracker;
import io.ringtail.server.session.Transaction;
import java.util.LinkedHashMap;
import java.util.Map;

/** Finds the keys that a command of a tracking client reads, and has them remembered. Stateless. */
public final class TrackedReads {
    private TrackedReads() {}

    /** Once for each command, before it reads anything. */
    public static void begin(Services services, Tracker tracker, Job job, boolean isDistributed) {
        Command command = job.command();
        tracker.holdsBack(true);
        if (command.name().equals("multi") || command.fullName().startsWith("client|")) {
            return;
        }
        QueuedTransaction queued = job.queued();
        Transaction transaction = queued == null ? null : queued.transaction();
        boolean remembers = switch (tracker.mode) {
            case READS -> true;
            case OPTIN -> tracker.excepts() || (transaction != null && optsIn(services.table(), transaction));
            case OPTOUT -> !tracker.excepts();
            case BCAST -> false;
        };
        tracker.beginCommand(remembers);
        if (!remembers) {
            return;
        }
        Tracking tracking = services.messaging().tracking();
        if (transaction != null) {
            Map<String, Boolean> keys = readKeys(services.table(), transaction, isDistributed);
            keys.forEach((key, isWrittenLater) -> {
                if (isDistributed || isWrittenLater) {
                    tracking.remember(tracker, key);
                }
            });
        } else if (reads(command, isDistributed)) {
            tracking.remember(tracker, command, job.request());
        }
    }

    /** A transaction is committed, and still in the exclusive section: its own writes invalidate no later read. */
    public static void committed(Services services, Tracker tracker, Transaction transaction) {
        readKeys(services.table(), transaction, false).forEach((key, isWrittenLater) -> {
            if (tracker.remembers() && !isWrittenLater) {
                services.messaging().tracking().remember(tracker, key);
            }
        });
    }

    private static boolean optsIn(CommandTable table, Transaction transaction) {
        return transaction.queue().stream().anyMatch(each -> table.require(each).name().equals("caching"));
    }

    private static boolean reads(Command command, boolean isDistributed) {
        // A script remembers its keys when it reads. In a cluster it may do that at another node.
        return command.has(CommandFlag.SCRIPT)
                ? isDistributed
                : command.has(CommandFlag.READONLY) && !command.has(CommandFlag.NO_MULTI);
    }

    /** The keys that a transaction reads, each with whether a later command may write it. */
    private static Map<String, Boolean> readKeys(CommandTable table, Transaction transaction, boolean isDistributed) {
        Map<String, Boolean> keys = new LinkedHashMap<>();
        boolean hasScript = false;
        for (Request request : transaction.queue()) {
            Command command = table.require(request);
            hasScript |= command.has(CommandFlag.SCRIPT);
            KeyPositions.forEach(command, request, index -> {
                if (reads(command, isDistributed)) {
                    keys.putIfAbsent(Topic.text(request.bytes(index)), false);
                } else {
                    keys.replace(Topic.text(request.bytes(index)), true);
                }
            });
        }
        if (hasScript) {
            keys.replaceAll((_, _) -> true);
        }
        return keys;
    }
}
