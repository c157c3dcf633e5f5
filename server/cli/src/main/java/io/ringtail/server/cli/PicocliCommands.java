package io.ringtail.server.cli;

import io.ringtail.server.config.LocalPaths;
import io.ringtail.server.config.Release;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Every command except {@code ringtail server}, which starts without picocli, and the help for all of them. */
final class PicocliCommands {
    private PicocliCommands() {}

    /**
     * Runs one command line and returns the exit code.
     *
     * @param others further commands by name: objects with picocli's annotations
     */
    static int run(Map<String, Object> others, String... arguments) {
        CommandLine line = line(others);
        if (arguments.length == 0) {
            line.usage(System.out);
            return 0;
        }
        return line.execute(arguments);
    }

    private static Path localPath(String text) {
        try {
            return LocalPaths.parseOrFind(text);
        } catch (IllegalArgumentException e) {
            throw new CommandLine.TypeConversionException(e.getMessage());
        }
    }

    private static CommandLine line(Map<String, Object> others) {
        CommandSpec root = CommandSpec.create()
                .name("ringtail")
                .mixinStandardHelpOptions(true)
                .versionProvider(() -> new String[] {"ringtail " + Release.VERSION + ", Java " + Runtime.version()})
                .usageMessage(new UsageMessageSpec()
                        .description("Ringtail, a durable key-value store that Redis clients can use.")
                        .footer("", "'ringtail COMMAND --help' explains a command.")
                        .width(100));
        root.addSubcommand("server", ServerCommand.spec());
        CommandLine line = new CommandLine(root);
        line.addSubcommand("cluster", new LocalClusterCommands.All());
        line.addSubcommand("status", new StatusTool());
        line.addSubcommand("health", new NodeTools.HealthTool());
        line.addSubcommand("shrink", new NodeTools.ShrinkTool());
        line.addSubcommand("datacenter", new DatacenterTool());
        line.addSubcommand("recover", new NodeTools.RecoverTool());
        line.addSubcommand("recycle", new NodeTools.RecycleTool());
        line.addSubcommand("log", new StorageCommands.Log());
        line.addSubcommand("sstable", new StorageCommands.Tables());
        line.addSubcommand("check", new StorageCommands.Check());
        line.addSubcommand("import", new MigrationTools.ImportTool());
        line.addSubcommand("export", new MigrationTools.ExportTool());
        line.addSubcommand("backup", new BackupTools.BackupTool());
        line.addSubcommand("restore", new BackupTools.RestoreTool());
        new TreeMap<>(others).forEach(line::addSubcommand);
        line.registerConverter(Path.class, PicocliCommands::localPath);
        line.setCaseInsensitiveEnumValuesAllowed(true);
        // A password may begin with @.
        line.setExpandAtFiles(false);
        line.setExecutionStrategy(new CommandLine.RunLast());
        // What is wrong with an option is said in one line, as what is wrong in the configuration file is.
        line.setParameterExceptionHandler((wrong, unused) -> {
            System.err.println("ringtail: " + String.valueOf(wrong.getMessage()).replace('\n', ' '));
            return 1;
        });
        return line;
    }
}
