package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.record.WriteKind;
import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.clients.SampleRequests;
import io.ringtail.server.command.service.DataSource;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.job.QueuedTransaction;
import io.ringtail.server.job.wiring.OwnCommands;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Holds the whole command table against each {@link CommandRule}: directly, in a transaction and in a script. A new
 * command fails here until it has a sample request, and obeys each rule or is exempt from it with a reason. An
 * exemption that is not needed fails too.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CommandRulesTest {
    private static final String CALL = "EVAL return(redis.call(unpack(ARGV))) 0 ";

    private final Clients clients = new Clients();
    private final Map<Command, String> samples = new LinkedHashMap<>();
    private volatile boolean isDiskFull;
    private LocalCluster node;
    private Services services;
    private RespSocket admin;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        node = LocalCluster.startAlone(directory, this::withDiskThatFills);
        services = node.server(0).services();
        admin = clients.open(node.port(0));
        for (String line : SampleRequests.lines()) {
            // Nothing here has to wait for replicas or elements.
            String brief = line.replaceFirst("^(WAIT.*) 1000$", "$1 1")
                    .replaceFirst("^(B\\w*(POP|MOVE).*) 1$", "$1 0.001")
                    .replaceFirst("^(B.MPOP) 1", "$1 0.001");
            samples.put(commandOf(brief), brief);
        }
    }

    @AfterAll
    void stop() throws IOException {
        clients.close();
        node.close();
    }

    private DataSource withDiskThatFills(DataSource real) {
        return (DataSource) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {DataSource.class},
                (_, method, arguments) -> isDiskFull
                                && method.getName().equals("writeRefusal")
                                && arguments != null
                                && ((WriteKind) arguments[0]).adds()
                        ? "MISCONF the disk is full"
                        : method.invoke(real, arguments));
    }

    private Command commandOf(String line) {
        return services.table().resolve(OwnCommands.request(line.split(" ", -1)));
    }

    /** Makes what some commands look up before they can check a rule. */
    @BeforeEach
    void prepare() throws IOException {
        admin.ask("RT.FEED DROP feed");
        run("FLUSHALL", "FT.CREATE index PREFIX 1 doc: SCHEMA a TAG", "FT.ALIASADD alias index", "HSET doc:1 a b");
        run("XGROUP CREATE {t}log g 0 MKSTREAM", "RT.FEED CREATE feed PREFIX fed: STREAM {t}feed");
    }

    private void run(String... lines) throws IOException {
        for (String line : lines) {
            assertThat(admin.ask(line)).as(line).doesNotStartWith("-");
        }
    }

    /** All replies to some inline requests, on a connection of their own. */
    private String replies(String user, String... lines) throws IOException {
        StringBuilder all = new StringBuilder();
        try (RespSocket client = new RespSocket(node.port(0))) {
            assertThat(client.ask("AUTH " + user + " any")).isEqualTo("OK");
            for (String line : lines) {
                client.send(line);
                all.append(client.read()).append('\n');
            }
        }
        return all.toString();
    }

    /** The commands that must be refused go first, so that the exempt ones do not take away what they use. */
    private void check(CommandRule rule, String permissions, String error) throws IOException {
        run("ACL SETUSER tested reset on nopass &* +@all " + permissions);
        Predicate<String> isRefusal =
                Pattern.compile("(-|because of: )(" + error + ")").asPredicate();
        Set<String> exempt = rule.exempt(samples.keySet());
        List<String> faults = new ArrayList<>();
        for (Command command : samples.keySet()) {
            for (String[] way : exempt.contains(command.fullName()) ? List.<String[]>of() : waysToRun(command)) {
                String replies = replies("tested", way);
                if (!isRefusal.test(replies)) {
                    faults.add(List.of(way) + " passes: " + replies);
                }
            }
        }
        for (Command command : samples.keySet()) {
            if (exempt.contains(command.fullName()) && isRefusal.test(replies("tested", samples.get(command)))) {
                faults.add(command.fullName() + " is exempt, but refused");
            }
        }
        assertThat(faults).isEmpty();
    }

    private List<String[]> waysToRun(Command command) {
        // The sample of SYNC is malformed, so that it begins no snapshot where it is allowed.
        String line = command.name().equals("sync") ? "SYNC" : samples.get(command);
        List<String[]> ways = new ArrayList<>();
        ways.add(new String[] {line});
        if (!command.has(CommandFlag.NO_MULTI)) {
            ways.add(new String[] {"MULTI", line, "EXEC"});
        }
        if (services.scripts().mayCall(command)) {
            ways.add(new String[] {CALL + line});
        }
        return ways;
    }

    private void checkPermissions(CommandRule rule, String permissions) throws IOException {
        check(rule, permissions, "NOPERM|ERR The user executing the script");
    }

    @Test
    void everyCommandHasASampleAndEveryExemptionACommand() throws IOException {
        assertThat(services.table().indexed().stream()
                        .filter(each ->
                                each.subcommands().isEmpty() && !each.name().equals("help"))
                        .filter(each -> !samples.containsKey(each))
                        .map(Command::fullName))
                .as("commands that sample-requests.txt lacks")
                .isEmpty();
        for (CommandRule rule : CommandRule.values()) {
            assertThat(rule.exempt(List.of())).allMatch(name -> services.table().find(name) != null);
        }
    }

    @Test
    void aUserStaysInItsDatabases() throws IOException {
        // The selector lets the script begin, so that its command is what is refused.
        checkPermissions(CommandRule.DATABASE, "~* db=1 (+eval)");
    }

    @Test
    void feedsOfOthersAreNeitherListedNorDropped() throws IOException {
        for (String permissions : List.of("~* db=1", "~own:*")) {
            run("ACL SETUSER tested reset on nopass +@all " + permissions);
            assertThat(replies("tested", "SELECT 1", "RT.FEED LIST", "RT.FEED DROP feed"))
                    .startsWith("OK\n[]\n-NOPERM");
        }
    }

    @Test
    void aUserStaysWithinItsKeys() throws IOException {
        checkPermissions(CommandRule.KEYS, "~own:*");
    }

    @Test
    void theTableFindsEveryKeyOfARequest() throws IOException {
        Set<String> exempt = CommandRule.KEYS.exempt(List.of());
        run("ACL SETUSER tested reset on nopass +@all ~[^!]* ~fed:*");
        for (Command command : samples.keySet()) {
            String line = samples.get(command);
            for (int at = line.indexOf(" {t}");
                    at >= 0 && !exempt.contains(command.fullName());
                    at = line.indexOf(" {t}", at + 1)) {
                String foreign = line.substring(0, at) + " !" + line.substring(at + 1);
                assertThat(replies("tested", foreign)).as(foreign).startsWith("-NOPERM");
            }
        }
    }

    @Test
    void theRightToReadKeysChangesNothing() throws IOException {
        checkPermissions(CommandRule.READ_ONLY_KEYS, "%R~*");
    }

    @Test
    void writesAreInTheirCategory() throws IOException {
        checkPermissions(CommandRule.WRITE_CATEGORY, "~* -@write");
    }

    @Test
    void everyCommandIsInTheCategoriesOfItsKind() {
        for (Command command : samples.keySet()) {
            Set<String> categories = CommandTraits.of(command).categories();
            String group = command.group().replace("-", "");
            if (CommandTraits.CATEGORIES.contains(group)) {
                assertThat(categories).as(command.fullName()).contains("@" + group);
            }
            if (command.has(CommandFlag.READONLY)) {
                assertThat(categories)
                        .as(command.fullName())
                        .containsAnyOf("@read", "@admin", "@scripting", "@transaction");
            }
            if (command.has(CommandFlag.ALL_DATABASES)) {
                assertThat(categories).as(command.fullName()).contains("@dangerous");
            }
        }
    }

    @Test
    void aKeyspaceOverItsQuotaDoesNotGrow() throws IOException {
        run("SET {t}large " + "v".repeat(2000), "RT.KEYSPACE SET  quota 1k");
        try {
            Clients.await(admin, "SETNX {t}large v", "-OOM");
            check(CommandRule.QUOTA, "~*", "OOM the keyspace");
        } finally {
            run("RT.KEYSPACE SET  quota 0");
        }
    }

    @Test
    void aFullDiskTakesOnlyRemovals() throws IOException {
        isDiskFull = true;
        try {
            check(CommandRule.FULL_DISK, "~*", "MISCONF");
        } finally {
            isDiskFull = false;
        }
    }

    /** The exempt commands take far longer than a write that passes would. They must not change anything either. */
    @Test
    void aPauseHoldsUpEveryChange() throws IOException {
        Set<String> exempt = CommandRule.PAUSE.exempt(samples.keySet());
        Map<RespSocket, String> held = new LinkedHashMap<>();
        Map<RespSocket, String> transactions = new LinkedHashMap<>();
        for (Command command : samples.keySet()) {
            String line = samples.get(command);
            if (!exempt.contains(command.fullName())) {
                held.put(clients.open(node.port(0), "PING"), line);
                if (command.has(CommandFlag.DENYOOM)) {
                    replies("default", line);
                }
                if (!command.has(CommandFlag.NO_MULTI)) {
                    transactions.put(clients.open(node.port(0), "MULTI", line), line + " in a transaction");
                }
            }
        }
        held.putAll(transactions);
        run("CLIENT PAUSE 600000 WRITE");
        List<String> passed = new ArrayList<>();
        try {
            String before = contents();
            for (RespSocket client : held.keySet()) {
                client.send(transactions.containsKey(client) ? "EXEC" : held.get(client));
            }
            for (Command command : samples.keySet()) {
                if (exempt.contains(command.fullName()) && !command.name().endsWith("pause")) {
                    replies("default", samples.get(command));
                }
            }
            for (RespSocket client : held.keySet()) {
                if (client.hasInput()) {
                    passed.add(held.get(client));
                }
            }
            assertThat(passed).isEmpty();
            assertThat(contents()).isEqualTo(before);
        } finally {
            run("CLIENT UNPAUSE");
            for (RespSocket client : held.keySet()) {
                client.read();
                client.close();
            }
        }
    }

    private String contents() throws IOException {
        String keys = admin.ask("KEYS *").replaceAll("[\\[\\]\"]", "");
        return keys
                + replies("default", "DEBUG DIGEST-VALUE " + keys, "FUNCTION LIST")
                + node.node(0).catalog().current();
    }

    /** {@link TransactionOrderTest} tries the commands that have a concern. */
    @Test
    void aCommandIsPartOfTheCommitOrHasItsPlaceBesideIt() throws IOException {
        assertThat(samples.keySet().stream()
                        .filter(each -> each.isQueued() && !each.has(CommandFlag.NO_MULTI))
                        .filter(each -> QueuedTransaction.isDeferred(each) && each.concern() == null)
                        .map(Command::fullName))
                .containsExactlyInAnyOrderElementsOf(CommandRule.ORDER.exempt(List.of()));
    }
}
