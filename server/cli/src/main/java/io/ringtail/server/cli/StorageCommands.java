package io.ringtail.server.cli;

import io.ringtail.engine.io.LocalFileSystem;
import io.ringtail.engine.tool.OfflineStore;
import io.ringtail.server.data.NodeCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code ringtail log}, {@code ringtail sstable} and {@code ringtail check}: an operator's tools for the files of a
 * server that is not running.
 */
final class StorageCommands {
    private StorageCommands() {}

    private static OfflineStore store(Path directory) {
        return new OfflineStore(new LocalFileSystem(), directory);
    }

    abstract static class OnDirectory extends LocalTool {
        @Option(names = "--data-dir", defaultValue = "./data", paramLabel = "DIR", description = "default: ${DEFAULT-VALUE}")
        Path directory = Path.of("data");
    }

    @Command(name = "dump", description = "Prints the frames of a commit log.")
    static final class LogDump extends OnDirectory {
        @Option(names = "--entries", description = "print every entry too")
        boolean entries;

        @Override
        int run() throws IOException {
            store(directory).dumpLog(entries, System.out);
            return 0;
        }
    }

    @Command(
            name = "repair",
            description = {
                "Makes a damaged commit log usable again: saves every whole frame and sets damaged files aside as *.damaged.",
                "What a damaged frame held is lost; the server never does this by itself."
            })
    static final class LogRepair extends OnDirectory {
        @Option(names = "--dry-run", description = "only say what would be done")
        boolean dryRun;

        @Override
        int run() throws IOException {
            var report = store(directory).repairLog(dryRun);
            report.damages().forEach(System.out::println);
            System.out.println((dryRun ? "would save " : "saved ") + report.savedFrames() + " frames with "
                    + report.savedEntries() + " entries; " + report.lostBytes() + " bytes are lost");
            return 0;
        }
    }

    @Command(
            name = "log",
            mixinStandardHelpOptions = true,
            description = "Looks into the commit log, or repairs it.",
            subcommands = {LogDump.class, LogRepair.class})
    static final class Log {}

    @Command(name = "dump", description = "Prints what a table says of itself.")
    static final class SstableDumpCommand extends LocalTool {
        @Parameters(paramLabel = "FILE", description = "a table, as in data/tables/000000000001.sst")
        Path file = Path.of("");

        @Option(names = "--entries", description = "print every entry too")
        boolean entries;

        @Override
        int run() throws IOException {
            store(file).dumpTable(file, entries, System.out);
            return 0;
        }
    }

    @Command(
            name = "sstable",
            mixinStandardHelpOptions = true,
            description = "Looks into tables.",
            subcommands = SstableDumpCommand.class)
    static final class Tables {}

    @Command(
            name = "check",
            description = "Verifies the checksums of a data directory, except search indexes and the change list;"
                    + " exits with 1 when something is damaged.")
    static final class Check extends OnDirectory {
        @Override
        int run() throws IOException {
            List<String> damages = NodeCheck.run(directory, System.out);
            damages.forEach(damage -> System.out.println("damaged: " + damage));
            System.out.println(damages.isEmpty() ? "everything is well" : damages.size() + " places are damaged");
            return damages.isEmpty() ? 0 : 1;
        }
    }
}
