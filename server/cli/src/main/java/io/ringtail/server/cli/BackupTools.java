package io.ringtail.server.cli;

import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Replication;
import io.ringtail.server.backup.BackupPlace;
import io.ringtail.server.backup.BackupRun;
import io.ringtail.server.backup.Pruning;
import io.ringtail.server.backup.Restore;
import io.ringtail.server.backup.Retention;
import io.ringtail.server.backup.Verification;
import io.ringtail.server.config.LocalPaths;
import io.ringtail.server.remote.Endpoint;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ringtail backup} and {@code ringtail restore}. */
final class BackupTools {
    private static final int NODE_PORT_DISTANCE = 10_000;
    private static final String NODE_FORM = "HOST[:PORT][@NODE-PORT][/DATACENTER[/RACK]]";
    private static final Pattern NODE = Pattern.compile(
            "([\\w.-]+|\\[[\\w:.]+])(?::(\\d{1,5}))?(?:@(\\d{1,5}))?(?:/([^/]*)(?:/(.+))?)?");
    private static final Pattern AGE = Pattern.compile("([1-9]\\d{0,8})([smhdw])");

    private BackupTools() {}

    private static Member place(String text, int usualPort) {
        Matcher parts = NODE.matcher(text);
        if (!parts.matches() || text.matches("\\d+")) {
            throw new IllegalArgumentException("'" + text + "' is no " + NODE_FORM);
        }
        int port = parts.group(2) == null ? usualPort : Integer.parseInt(parts.group(2));
        return new Member(
                1,
                parts.group(1).replaceAll("[\\[\\]]", ""),
                parts.group(3) == null ? Math.min(65535, port + NODE_PORT_DISTANCE) : Integer.parseInt(parts.group(3)),
                port,
                1,
                Objects.requireNonNullElse(parts.group(5), ""),
                Objects.requireNonNullElse(parts.group(4), ""));
    }

    private static Instant time(String text) throws IOException {
        try {
            return text.matches("\\d{1,11}(\\.\\d+)?")
                    ? Instant.ofEpochMilli(new BigDecimal(text).movePointRight(3).longValue())
                    : OffsetDateTime.parse(text).toInstant();
        } catch (DateTimeParseException e) {
            throw new IOException("'" + text + "' is no time with a zone, such as 2030-01-31T14:05:00Z", e);
        }
    }

    private static Duration age(String text) throws IOException {
        Matcher parts = AGE.matcher(text);
        if (!parts.matches()) {
            throw new IOException("'" + text + "' is no age such as 30d: a number above 0, and s, m, h, d or w");
        }
        Duration unit = switch (parts.group(2)) {
            case "s" -> Duration.ofSeconds(1);
            case "m" -> Duration.ofMinutes(1);
            case "h" -> Duration.ofHours(1);
            case "d" -> Duration.ofDays(1);
            default -> Duration.ofDays(7);
        };
        return unit.multipliedBy(Long.parseLong(parts.group(1)));
    }

    @Command(
            name = "backup",
            description = "Backs up a running node or cluster. Only files that the place lacks are fetched.")
    static final class BackupTool extends Tool {
        @Mixin
        PlaceOptions where = new PlaceOptions();

        @Mixin
        ConnectionOptions source = new ConnectionOptions();

        @Option(names = "--list", description = "only print the moments that can be restored")
        boolean lists;

        @Option(names = "--verify", description = "only read all backups and compare their checksums")
        boolean verifies;

        @Option(names = "--prune", description = "only delete the backups that --keep and --keep-for do not keep")
        boolean prunes;

        @Option(names = "--delete", paramLabel = "TIME", description = "only delete the backup that begins then")
        @Nullable String deleted;

        @Option(names = "--follow", description = "go on fetching the logs each second, until Ctrl-C")
        boolean follows;

        @Option(names = "--every", paramLabel = "HOURS", description = "between backups of --follow; default: 24")
        int hours = 24;

        @Option(names = "--keep", paramLabel = "COUNT", description = "delete all but so many backups")
        @Nullable Integer keptCount;

        @Option(
                names = "--keep-for",
                paramLabel = "AGE",
                description = "delete backups that end longer ago, as in 12h, 30d or 8w. The newest one stays, or as"
                        + " many as --keep says")
        @Nullable String keptAge;

        @Option(names = "--copy", description = "make no hard links")
        boolean copies;

        @Option(names = "--only-this-node", description = "leave out the other nodes of the cluster")
        boolean onlyThisNode;

        @Option(
                names = "--nodes",
                split = ",",
                paramLabel = "HOST:PORT",
                description = "the other nodes, if they are not reached at the addresses that they announce")
        List<String> others = new ArrayList<>();

        @Override
        int run() throws IOException {
            checkCombination();
            Retention retention = retention();
            try (BackupPlace place = where.open(LocalPaths::parse, source.timeoutSeconds)) {
                if (verifies) {
                    try (Verification verification = new Verification(place)) {
                        verification.run(System.out::println);
                    }
                } else if (lists) {
                    place.requireCatalog().lines().forEach(System.out::println);
                } else if (prunes) {
                    new Pruning(place, System.out::println).keep(retention);
                } else if (deleted != null) {
                    new Pruning(place, System.out::println).delete(time(deleted));
                } else {
                    backUp(place, retention);
                }
            }
            return 0;
        }

        private void checkCombination() throws IOException {
            boolean keeps = keptCount != null || keptAge != null;
            if (keeps && (verifies || lists)) {
                throw new IOException((verifies ? "--verify" : "--list")
                        + " only reads: leave out --keep and --keep-for, or delete backups with --prune");
            }
            if (Stream.of(verifies, lists, prunes, deleted != null, follows).filter(given -> given).count() > 1) {
                throw new IOException("give only one of --verify, --list, --prune, --delete and --follow");
            }
            if (prunes && !keeps) {
                throw new IOException("--prune needs --keep or --keep-for");
            }
            if (deleted != null && keeps) {
                throw new IOException("--delete deletes one backup: leave out --keep and --keep-for");
            }
            if ((keptCount != null && keptCount < 1) || hours < 1) {
                throw new IOException("--keep and --every are at least 1");
            }
        }

        private Retention retention() throws IOException {
            return keptCount == null && keptAge == null
                    ? Retention.ALL
                    : new Retention(keptCount == null ? 1 : keptCount, keptAge == null ? Duration.ZERO : age(keptAge));
        }

        private void backUp(BackupPlace place, Retention retention) throws IOException {
            List<Endpoint> nodes = new ArrayList<>(List.of(source.endpoint()));
            others.stream()
                    .map(other -> place(other, source.port))
                    .forEach(other -> nodes.add(source.endpoint().at(other.host(), other.clientPort())));
            BackupPlace.Purpose purpose = follows ? BackupPlace.Purpose.FOLLOW : BackupPlace.Purpose.BACK_UP;
            try (BackupPlace.Writer writer = place.writer(purpose, System.out::println)) {
                BackupRun.Choices choices = new BackupRun.Choices(onlyThisNode, !copies, retention);
                BackupRun run = new BackupRun(place, writer, nodes, choices, System.out::println);
                if (follows) {
                    run.takeBeforeFollowing();
                    run.follow(Duration.ofHours(hours), catchStop());
                } else {
                    run.take();
                }
            }
        }
    }

    @Command(
            name = "restore",
            description = "Makes the data directories of a new node or cluster from a backup.")
    static final class RestoreTool extends Tool {
        @Mixin
        PlaceOptions where = new PlaceOptions();

        @Option(names = "--data-dir", paramLabel = "DIR", description = "empty or missing; default: ./data")
        Path target = Path.of("data");

        @Option(
                names = "--at",
                paramLabel = "TIME",
                description = "as in 2030-01-31T14:05:00Z, or seconds since 1970; default: the latest moment")
        @Nullable String moment;

        @Option(
                names = "--nodes",
                split = ",",
                paramLabel = "NODE",
                description = "each as " + NODE_FORM + ". Their data go to node-1/data and so on."
                        + " Default: a single node")
        List<String> nodes = new ArrayList<>();

        @Option(names = "--rack", paramLabel = "NAME", description = "of the single node, if it is to grow")
        String rack = "";

        @Option(names = "--replication-factor", paramLabel = "COUNT", description = "default: what it was")
        @Nullable String replication;

        @Option(names = "--timeout", paramLabel = "SECONDS", description = "for each reply of S3; default: 60")
        int timeoutSeconds = 60;

        @Override
        int run() throws IOException {
            List<Member> places = nodes.stream().map(node -> place(node, Endpoint.USUAL_PORT)).toList();
            if (places.stream().map(place -> place.host() + " " + place.nodePort()).distinct().count() < nodes.size()) {
                throw new IOException("two of --nodes have the same address");
            }
            if (!rack.isEmpty() && !places.isEmpty()) {
                throw new IOException("--rack is for a single node: --nodes names the rack of each");
            }
            Replication replicas = replication == null ? null : Replication.parse(replication);
            Instant at = moment == null ? null : time(moment);
            try (BackupPlace from = where.open(LocalPaths::parseOrFind, timeoutSeconds);
                    Restore restore = new Restore(from, at, target)) {
                restore.run(places, rack, replicas, System.out::println);
            }
            return 0;
        }
    }
}
