package io.ringtail.server.sentinel;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.service.Fields;
import io.ringtail.server.command.service.ReplyValues;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * What a client of a Sentinel sets with {@code CLIENT}. Libraries send their Sentinels the same first commands as their
 * data nodes, and give up at an error. A Sentinel has no keys, so tracking, eviction and touching have nothing to act on.
 *
 * <p>Confined to the Sentinel's thread.
 */
final class ConnectionState {
    private static final int PREFIXES_MAX = 128;

    private static final List<String> HELP = List.of(
            "CLIENT <subcommand> [<argument> ...]. Subcommands are:",
            "ID, INFO, GETNAME, SETNAME, SETINFO, CAPA, REPLY, NO-EVICT, NO-TOUCH",
            "TRACKING, TRACKINGINFO, CACHING, GETREDIR",
            "LIST, KILL, PAUSE, UNPAUSE, UNBLOCK, HELP");

    private enum Replies {
        ON,
        OFF,
        SKIP_THIS_AND_NEXT,
        SKIP_THIS
    }

    private record Tracking(List<String> flags, long redirect, List<String> prefixes) {
        static final Tracking OFF = new Tracking(List.of("off"), -1, List.of());
    }

    private String name = "";
    private String libraryName = "";
    private String libraryVersion = "";
    private Replies replies = Replies.ON;
    private Tracking tracking = Tracking.OFF;

    /** The fields that it adds to a line of {@code CLIENT LIST}. */
    String fields() {
        return "name=" + name + " redir=" + tracking.redirect + " lib-name=" + libraryName + " lib-ver="
                + libraryVersion;
    }

    void name(String given) {
        name = word(given, "Client names");
    }

    /** Called once after each command: whether its reply is dropped. */
    boolean dropsReply() {
        boolean drops = replies != Replies.ON;
        replies = switch (replies) {
            case SKIP_THIS_AND_NEXT -> Replies.SKIP_THIS;
            case SKIP_THIS, ON -> Replies.ON;
            case OFF -> Replies.OFF;
        };
        return drops;
    }

    /** @param words behind {@code CLIENT}; at least one */
    void run(List<String> words, ReplyWriter reply) {
        switch (lower(words.getFirst())) {
            case "getname" -> {
                SentinelClient.checkCount(words, 1);
                ReplyValues.write(reply, name.isEmpty() ? null : name);
            }
            case "getredir" -> {
                SentinelClient.checkCount(words, 1);
                reply.integer(tracking.redirect);
            }
            case "trackinginfo" -> {
                SentinelClient.checkCount(words, 1);
                new Fields()
                        .add("flags", new LinkedHashSet<>(tracking.flags))
                        .add("redirect", tracking.redirect)
                        .add("prefixes", tracking.prefixes)
                        .writeTo(reply);
            }
            case "help" -> {
                reply.arrayHeader(HELP.size());
                HELP.forEach(reply::simpleString);
            }
            default -> {
                set(words);
                reply.ok();
            }
        }
    }

    private void set(List<String> words) {
        switch (lower(words.getFirst())) {
            case "setname" -> name(SentinelClient.checkCount(words, 2).getLast());
            case "setinfo" -> setInfo(SentinelClient.checkCount(words, 3).get(1), words.getLast());
            case "capa" -> SentinelClient.checkCount(words, Math.max(2, words.size()));
            case "no-evict", "no-touch" -> choice(words, Set.of("on", "off"));
            case "reply" ->
                replies = switch (choice(words, Set.of("on", "off", "skip"))) {
                    case "on" -> Replies.ON;
                    case "off" -> Replies.OFF;
                    default -> replies == Replies.OFF ? Replies.OFF : Replies.SKIP_THIS_AND_NEXT;
                };
            case "tracking" -> tracking = tracking(SentinelClient.checkCount(words, Math.max(2, words.size())));
            case "caching" -> {
                String mode = choice(words, Set.of("yes", "no")).equals("yes") ? "optin" : "optout";
                if (!tracking.flags.contains(mode)) {
                    throw new CommandException("ERR CLIENT CACHING can be called only when the client is in tracking"
                            + " mode with OPTIN or OPTOUT mode enabled");
                }
            }
            default ->
                throw new CommandException(
                        "ERR unknown subcommand '" + SentinelClient.shown(words.getFirst()) + "'. Try CLIENT HELP.");
        }
    }

    private void setInfo(String attribute, String value) {
        switch (lower(attribute)) {
            case "lib-name" -> libraryName = word(value, "lib-name");
            case "lib-ver" -> libraryVersion = word(value, "lib-ver");
            default -> throw new CommandException("ERR Unrecognized option '" + SentinelClient.shown(attribute) + "'");
        }
    }

    private static Tracking tracking(List<String> words) {
        List<String> flags = new ArrayList<>(List.of("on"));
        List<String> prefixes = new ArrayList<>();
        long redirect = 0;
        for (int i = 2; i < words.size(); i++) {
            String option = lower(words.get(i));
            boolean hasValue = i + 1 < words.size();
            if (option.equals("redirect") && hasValue) {
                redirect = SentinelClient.number(words.get(++i));
            } else if (option.equals("prefix") && hasValue && prefixes.size() < PREFIXES_MAX) {
                prefixes.add(SentinelClient.shown(words.get(++i)));
            } else if (!Set.of("bcast", "optin", "optout", "noloop").contains(option)) {
                throw CommandException.SYNTAX;
            } else if (!flags.contains(option)) {
                flags.add(option);
            }
        }
        boolean isOn = choice(words.subList(0, 2), Set.of("on", "off")).equals("on");
        return isOn ? new Tracking(flags, redirect, prefixes) : Tracking.OFF;
    }

    private static String choice(List<String> words, Set<String> allowed) {
        String given = lower(SentinelClient.checkCount(words, 2).getLast());
        if (!allowed.contains(given)) {
            throw CommandException.SYNTAX;
        }
        return given;
    }

    /** A blank or a line break would forge a field or a line of {@code CLIENT LIST}. */
    private static String word(String given, String what) {
        if (given.chars().anyMatch(each -> each <= ' ' || each > '~')) {
            throw new CommandException("ERR " + what + " cannot contain spaces, newlines or special characters.");
        }
        return SentinelClient.shown(given);
    }

    private static String lower(String word) {
        return word.toLowerCase(Locale.ROOT);
    }
}
