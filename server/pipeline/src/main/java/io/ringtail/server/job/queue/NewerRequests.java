package io.ringtail.server.job.queue;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.KeyPositions;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.QueuedTransaction;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the commands and options that no member before protocol version 12 knows. Such a member would call them a
 * mistake of the client, perhaps in the middle of a transaction, so they are refused before they are sent. Pure.
 */
final class NewerRequests {
    private static final Set<String> COMMANDS =
            Set.of("increx", "msetex", "xackdel", "xcfgset", "xdelex", "xidmprecord", "xnack");
    private static final List<String> BIT_OPERATORS = List.of("DIFF", "DIFF1", "ANDOR", "ONE");
    private static final List<String> STREAM_OPTIONS = List.of("KEEPREF", "DELREF", "ACKED", "IDMP", "IDMPAUTO");

    private NewerRequests() {}

    /** The error for a job that an older member would have to run; null if it knows all of the job. */
    static @Nullable String refusal(Job job) {
        QueuedTransaction queued = job.queued();
        String feature = queued == null ? feature(job.command(), job.request()) : null;
        for (int i = 0; queued != null && feature == null && i < queued.count(); i++) {
            feature = feature(queued.command(i), queued.request(i));
        }
        if (feature == null) {
            return null;
        }
        return (queued == null ? "ERR " : "EXECABORT Transaction discarded because of: ") + feature + " needs version "
                + ProtocolVersion.JOBS + " of the protocol between nodes, and the member that would carry it out is"
                + " older: upgrade it first";
    }

    /** Names what is new about a request; null if nothing is. */
    static @Nullable String feature(Command command, Request request) {
        String name = command.name();
        // The commands of the types that are modules in Redis have a dot.
        if (COMMANDS.contains(name) || (name.contains(".") && !name.startsWith("rt."))) {
            return name.toUpperCase(Locale.ROOT);
        }
        String option = option(command, request);
        return option == null ? null : name.toUpperCase(Locale.ROOT) + " with " + option;
    }

    private static @Nullable String option(Command command, Request request) {
        return switch (command.name()) {
            case "bitop" -> oneOf(request, 1, BIT_OPERATORS);
            case "bitcount" -> request.count() == 3 ? "a start alone" : null;
            case "zunion", "zinter", "zunionstore", "zinterstore" ->
                aggregatesCount(command, request) ? "AGGREGATE COUNT" : null;
            case "zscan" -> find(request, 3, List.of("NOSCORES"), List.of("MATCH"), "");
            case "hsetex" -> find(request, 2, List.of("NX", "XX"), List.of(), "FIELDS");
            case "geosearch" -> find(request, 2, List.of("BYPOLYGON"), List.of("FROMMEMBER"), "");
            case "geosearchstore" -> find(request, 3, List.of("BYPOLYGON"), List.of("FROMMEMBER"), "");
            case "xreadgroup" -> find(request, 4, List.of("CLAIM"), List.of(), "STREAMS");
            case "xadd", "xtrim" -> streamOption(request);
            default -> null;
        };
    }

    private static @Nullable String oneOf(Request request, int index, List<String> words) {
        for (String word : words) {
            if (index < request.count() && request.is(index, word)) {
                return word;
            }
        }
        return null;
    }

    /**
     * @param withText options whose value may be any word
     * @param last the word that ends the options; empty if there is none
     */
    private static @Nullable String find(
            Request request, int from, List<String> wanted, List<String> withText, String last) {
        int at = from;
        while (at < request.count() && (last.isEmpty() || !request.is(at, last))) {
            if (oneOf(request, at, wanted) instanceof String found) {
                return found;
            }
            at += oneOf(request, at, withText) == null ? 1 : 2;
        }
        return null;
    }

    private static boolean aggregatesCount(Command command, Request request) {
        int[] lastKey = {0};
        KeyPositions.forEach(command, request, index -> lastKey[0] = index);
        for (int i = lastKey[0] + 1; i + 1 < request.count(); i++) {
            if (request.is(i, "AGGREGATE") && request.is(i + 1, "COUNT")) {
                return true;
            }
        }
        return false;
    }

    /** The fields of an entry may be any words, so the search ends at the first word that is no option. */
    private static @Nullable String streamOption(Request request) {
        int at = 2;
        while (at < request.count()) {
            if (oneOf(request, at, List.of("MAXLEN", "MINID", "LIMIT")) != null) {
                at += oneOf(request, at + 1, List.of("~", "=")) == null ? 2 : 3;
            } else if (request.is(at, "NOMKSTREAM")) {
                at++;
            } else {
                break;
            }
        }
        return oneOf(request, at, STREAM_OPTIONS);
    }
}
