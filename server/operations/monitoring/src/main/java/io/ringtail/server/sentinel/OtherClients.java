package io.ringtail.server.sentinel;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.CommandException;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The subcommands of {@code CLIENT} that concern the other connections of a Sentinel. The caller has checked the user's
 * permission. Confined to the Sentinel's thread.
 */
record OtherClients(Collection<SentinelClient> all) {
    static final Set<String> SUBCOMMANDS = Set.of("list", "kill", "pause", "unpause", "unblock");

    /** @param words behind {@code CLIENT}; the first is one of {@link #SUBCOMMANDS} */
    void run(SentinelClient caller, List<String> words, ReplyWriter reply) {
        switch (words.getFirst().toLowerCase(Locale.ROOT)) {
            case "list" ->
                reply.verbatim(
                        "txt",
                        all.stream()
                                .filter(listed(words.subList(1, words.size())))
                                .map(SentinelClient::description)
                                .collect(Collectors.joining()));
            case "kill" -> kill(caller, SentinelClient.checkCount(words, Math.max(2, words.size())), reply);
            case "pause" -> {
                // A Sentinel has no writes to hold back.
                if (words.size() != 3
                        || SentinelClient.number(words.get(1)) < 0
                        || !words.get(2).equalsIgnoreCase("write")) {
                    throw new CommandException("ERR this Sentinel takes only CLIENT PAUSE <milliseconds> WRITE");
                }
                reply.ok();
            }
            case "unpause" -> reply.ok();
            // No command of a Sentinel blocks.
            default -> reply.integer(0);
        }
    }

    private static Predicate<SentinelClient> listed(List<String> options) {
        Predicate<SentinelClient> chosen = _ -> options.isEmpty();
        if (options.size() == 1) {
            throw CommandException.SYNTAX;
        }
        for (int i = 1; i < options.size(); i++) {
            chosen = chosen.or(filter(options.getFirst(), options.get(i)));
        }
        return chosen;
    }

    private void kill(SentinelClient caller, List<String> words, ReplyWriter reply) {
        boolean isOldForm = words.size() == 2;
        if (!isOldForm && words.size() % 2 == 0) {
            throw CommandException.SYNTAX;
        }
        Predicate<SentinelClient> chosen = isOldForm ? filter("addr", words.get(1)) : _ -> true;
        boolean skipsCaller = !isOldForm;
        for (int i = 1; i + 1 < words.size(); i += 2) {
            if (words.get(i).equalsIgnoreCase("skipme")) {
                skipsCaller = !words.get(i + 1).equalsIgnoreCase("no");
            } else {
                chosen = chosen.and(filter(words.get(i), words.get(i + 1)));
            }
        }
        List<SentinelClient> killed = all.stream()
                .filter(skipsCaller ? chosen.and(each -> each != caller) : chosen)
                .toList();
        if (!isOldForm) {
            reply.integer(killed.size());
        } else if (killed.isEmpty()) {
            throw new CommandException("ERR No such client");
        } else {
            reply.ok();
        }
        killed.forEach(each -> each.killedBy(caller));
    }

    private static Predicate<SentinelClient> filter(String option, String value) {
        String field = switch (option.toLowerCase(Locale.ROOT)) {
            case "id" -> "id=" + SentinelClient.number(value);
            case "addr", "laddr", "user" -> option.toLowerCase(Locale.ROOT) + "=" + value;
            case "type" ->
                switch (value.toLowerCase(Locale.ROOT)) {
                    case "normal" -> "flags=N";
                    case "pubsub" -> "flags=P";
                    case "master" -> "flags=M";
                    case "replica", "slave" -> "flags=S";
                    default ->
                        throw new CommandException("ERR Unknown client type '" + SentinelClient.shown(value) + "'");
                };
            default -> throw CommandException.SYNTAX;
        };
        return client -> (" " + client.description()).contains(" " + field + " ");
    }
}
