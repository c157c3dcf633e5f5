package io.ringtail.server.command.admin;

import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.service.Arguments;
import io.ringtail.server.command.service.Fields;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.command.service.Subcommands;
import io.ringtail.server.messaging.Messaging;
import io.ringtail.server.session.ClientLine;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Topic;
import io.ringtail.server.session.Tracker;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The subcommands of {@code CLIENT} for client-side caching. Safe for concurrent use. */
record TrackingCommands(Services services) {
    private static final int PREFIXES_MAX = 1024;

    /** What follows {@code CLIENT TRACKING ON}. */
    private static final class Options {
        final Set<Tracker.Mode> modes = EnumSet.noneOf(Tracker.Mode.class);
        final List<Topic> prefixes = new ArrayList<>();
        long redirect;
        boolean noLoop;
    }

    static void addTo(Subcommands client, Services services) {
        client.add("caching", 3, TrackingCommands::caching, "6.0.0",
                "Says whether the keys of the next command are tracked.", "YES|NO");
        client.add("getredir", 2,
                call -> call.reply().integer(ClientLine.redirect(call.session())), "6.0.0",
                "Answers which client gets the invalidations.", "");
        client.add("tracking", -3, new TrackingCommands(services)::tracking, "6.0.0",
                "Has the client told when keys change.",
                "ON|OFF [REDIRECT client-id] [PREFIX prefix [PREFIX prefix ...]] [BCAST] [OPTIN] [OPTOUT] [NOLOOP]");
        client.add("trackinginfo", 2, TrackingCommands::info, "6.2.0", "Describes the tracking.", "");
    }

    private void tracking(Call call) {
        Options options = options(call);
        if (Arguments.isFirstOf(call, 2, "ON", "OFF")) {
            start(call.session(), options);
            services.messaging().replyWhenAnnounced(call);
        } else {
            services.messaging().tracking().stop(call.session());
        }
        call.reply().ok();
    }

    private Options options(Call call) {
        Options options = new Options();
        for (int i = 3; i < call.count(); i++) {
            if (call.is(i, "REDIRECT") && i + 1 < call.count()) {
                if (options.redirect != 0) {
                    throw new CommandException("ERR A client can only redirect to a single other client");
                }
                options.redirect = call.integer(++i);
                if (services.sessions().find(options.redirect) == null) {
                    throw new CommandException("ERR The client ID you want redirect to does not exist");
                }
            } else if (call.is(i, "PREFIX") && i + 1 < call.count()) {
                options.prefixes.add(PubSubCommands.topic(call, Topic.Kind.KEY_PREFIX, ++i));
            } else if (call.is(i, "NOLOOP")) {
                options.noLoop = true;
            } else if (call.is(i, "BCAST") || call.is(i, "OPTIN") || call.is(i, "OPTOUT")) {
                options.modes.add(Tracker.Mode.valueOf(call.text(i).toUpperCase(Locale.ROOT)));
            } else {
                throw CommandException.SYNTAX;
            }
        }
        return options;
    }

    private void start(Session client, Options options) {
        Messaging messaging = services.messaging();
        messaging.checkAllUpgraded("tracking");
        messaging.checkRoom(options.prefixes);
        Tracker.Mode mode = mode(options, client.tracker());
        Tracker tracker = Objects.requireNonNullElseGet(client.tracker(), () -> new Tracker(client));
        List<String> prefixes = options.prefixes.stream().map(Topic::name).toList();
        checkPrefixes(tracker.prefixes, prefixes);
        tracker.mode = mode;
        tracker.redirect = options.redirect;
        tracker.isRedirectBroken = false;
        tracker.noLoop = options.noLoop;
        messaging.tracking().start(tracker, prefixes.isEmpty() ? List.of("") : prefixes);
    }

    private static Tracker.Mode mode(Options options, @Nullable Tracker before) {
        boolean broadcasts = options.modes.contains(Tracker.Mode.BCAST);
        if (!broadcasts && !options.prefixes.isEmpty()) {
            throw new CommandException("ERR PREFIX option requires BCAST mode to be enabled");
        }
        if (before != null && broadcasts != (before.mode == Tracker.Mode.BCAST)) {
            throw cannotSwitch("BCAST mode on/off");
        }
        if (options.modes.size() > 1) {
            throw new CommandException(broadcasts
                    ? "ERR OPTIN and OPTOUT are not compatible with BCAST"
                    : "ERR You can't use both OPTIN and OPTOUT");
        }
        Tracker.Mode mode = options.modes.stream().findFirst().orElse(Tracker.Mode.READS);
        if (before != null && before.mode != mode && before.mode != Tracker.Mode.READS && mode != Tracker.Mode.READS) {
            throw cannotSwitch("OPTIN/OPTOUT mode");
        }
        return mode;
    }

    private static CommandException cannotSwitch(String what) {
        return new CommandException("ERR You can't switch " + what
                + " before disabling tracking for this client, and then re-enabling it with a different mode.");
    }

    private static void checkPrefixes(Set<String> known, List<String> added) {
        if (known.size() + added.size() > PREFIXES_MAX) {
            throw new CommandException("ERR a client tracks at most " + PREFIXES_MAX + " prefixes");
        }
        for (int i = 0; i < added.size(); i++) {
            checkApart(added.get(i), known, "an existing");
            checkApart(added.get(i), added.subList(i + 1, added.size()), "another provided");
        }
    }

    private static void checkApart(String prefix, Collection<String> others, String which) {
        for (String other : others) {
            if (prefix.startsWith(other) || other.startsWith(prefix)) {
                throw new CommandException("ERR Prefix '" + prefix + "' overlaps with " + which + " prefix '" + other
                        + "'. Prefixes for a single client must not overlap.");
            }
        }
    }

    private static void caching(Call call) {
        Tracker tracker = call.session().tracker();
        if (tracker == null) {
            throw new CommandException("ERR CLIENT CACHING can be called only when the client is in tracking mode with"
                    + " OPTIN or OPTOUT mode enabled");
        }
        boolean isYes = Arguments.isFirstOf(call, 2, "YES", "NO");
        Tracker.Mode needed = isYes ? Tracker.Mode.OPTIN : Tracker.Mode.OPTOUT;
        if (tracker.mode != needed) {
            throw new CommandException("ERR CLIENT CACHING " + (isYes ? "YES" : "NO")
                    + " is only valid when tracking is enabled in " + needed + " mode.");
        }
        tracker.excepts(call.session().transaction() == null);
        call.reply().ok();
    }

    private static void info(Call call) {
        Tracker tracker = call.session().tracker();
        List<String> flags = tracker == null ? List.of("off") : flagWords(tracker);
        Set<String> prefixes = tracker != null && tracker.mode == Tracker.Mode.BCAST ? tracker.prefixes : Set.of();
        new Fields()
                .add("flags", new LinkedHashSet<>(flags))
                .add("redirect", ClientLine.redirect(call.session()))
                .add("prefixes", prefixes.stream().map(Topic::bytes).toList())
                .writeTo(call.reply());
    }

    private static List<String> flagWords(Tracker tracker) {
        List<String> words = new ArrayList<>(List.of("on"));
        if (tracker.mode != Tracker.Mode.READS) {
            words.add(tracker.mode.name().toLowerCase(Locale.ROOT));
        }
        if (tracker.excepts()) {
            words.add(tracker.mode == Tracker.Mode.OPTIN ? "caching-yes" : "caching-no");
        }
        if (tracker.noLoop) {
            words.add("noloop");
        }
        if (tracker.isRedirectBroken) {
            words.add("broken_redirect");
        }
        return words;
    }
}
