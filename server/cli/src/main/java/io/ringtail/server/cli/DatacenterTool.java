package io.ringtail.server.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ringtail datacenter}, which sends {@code RT.DATACENTER}. Confined to the main thread. */
@Command(
        name = "datacenter",
        description = "Adds a data center to all keyspaces, removes it, or declares it lost.",
        footer = {
            "",
            "  add     gives the keyspaces replicas there; its nodes may join later",
            "  remove  has its nodes leave, dead or alive; needs a majority of all nodes",
            "  lose    gives its nodes up for good, also without a majority",
            "",
            "Send 'lose' to a survivor, and never to both sides of a cut. It cannot be undone."
        })
final class DatacenterTool extends Tool {
    enum Action {
        add,
        remove,
        lose
    }

    @Parameters(index = "0", paramLabel = "ACTION", description = "${COMPLETION-CANDIDATES}")
    Action action = Action.add;

    @Parameters(index = "1", paramLabel = "NAME", description = "the data center; 'lose' takes several, with commas")
    String name = "";

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description = "add: of each key; default: the most that its keyspace has in one data center")
    @Nullable
    Integer replicas;

    @Option(
            names = "--except",
            paramLabel = "PREFIX",
            description = "add: a keyspace that gets no replicas there; may be repeated")
    List<String> excepted = new ArrayList<>();

    @Option(
            names = "--partial",
            description = "lose: also give up keys that no survivor has, and needed survivors that are down")
    boolean isPartial;

    @Option(names = "--dry-run", description = "only say what would change, and what would be lost")
    boolean isDryRun;

    @Mixin
    ConnectionOptions connection = new ConnectionOptions();

    @Override
    int run() throws IOException {
        printLines(connection, words());
        System.out.println(
                isDryRun
                        ? "Nothing was changed."
                        : "The change is decided. 'ringtail status' shows what still has to move.");
        return 0;
    }

    List<String> words() {
        if (action != Action.add && (replicas != null || !excepted.isEmpty())) {
            throw new IllegalArgumentException("--replicas and --except are options of 'add'");
        }
        if (action != Action.lose && isPartial) {
            throw new IllegalArgumentException("--partial is an option of 'lose'");
        }
        List<String> words = new ArrayList<>(List.of("RT.DATACENTER", action.name(), name));
        if (replicas != null) {
            words.addAll(List.of("REPLICAS", replicas.toString()));
        }
        excepted.forEach(prefix -> words.addAll(List.of("EXCEPT", prefix)));
        if (isPartial) {
            words.add("PARTIAL");
        }
        if (isDryRun) {
            words.add("DRYRUN");
        }
        return words;
    }
}
