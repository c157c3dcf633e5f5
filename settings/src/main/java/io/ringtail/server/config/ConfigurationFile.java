package io.ringtail.server.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The file of settings that a server was started with, in the manner of redis.conf, when it is to be written anew.
 * {@link SettingsReader} reads it.
 *
 * <p>Rewriting changes the lines of settings that are not as the file has them, and appends what the file does not
 * speak of. All else stays as it is, what Ringtail does not know included. The new file takes the old one's place in
 * one step. Confined to one thread at a time.
 */
public final class ConfigurationFile {
    private final Path path;
    private final List<Path> earlier;

    public ConfigurationFile(Path path) {
        this(path, List.of());
    }

    /** @param earlier the files that a start reads before this one. They count as if this one included them */
    public ConfigurationFile(Path path, List<Path> earlier) {
        this.path = path.toAbsolutePath();
        this.earlier = List.copyOf(earlier);
    }

    public Path path() {
        return path;
    }

    /** Writes the configuration as it is now over the file. */
    public void rewrite(Configuration configuration) throws IOException {
        // What a link names is written, not the link.
        Path real = Files.exists(path) ? path.toRealPath() : path;
        byte[] before = Files.exists(real) ? Files.readAllBytes(real) : new byte[0];
        Configuration said = said(before, configuration.pipes());

        List<String> lines = new ArrayList<>();
        Set<Setting> written = new HashSet<>();
        boolean changesUsers = !said.users().equals(configuration.users());
        int ownUsers = 0;
        for (String line : before.length == 0 ? List.<String>of() : ConfigurationText.lines(before)) {
            Directive directive = parsed(line);
            if (directive != null && directive.name().equalsIgnoreCase("user")) {
                ownUsers++;
                if (changesUsers) {
                    continue;
                }
            }
            Setting setting = directive == null ? null : Settings.find(RedisDirectives.settingName(directive.name()));
            boolean stays = setting == null || !setting.isSettable() || said.text(setting).equals(configuration.text(setting));
            if (directive == null || setting == null || stays) {
                lines.add(line);
            } else if (written.add(setting)) {
                lines.add(line(directive.name(), configuration, setting));
            }
        }
        for (Setting setting : Settings.settable()) {
            if (!said.text(setting).equals(configuration.text(setting)) && written.add(setting)) {
                lines.add(line(setting.name(), configuration, setting));
            }
        }
        if (changesUsers) {
            if (ownUsers < said.users().size()) {
                throw new IOException("an included or earlier file has 'user' lines; move them to this file or to an"
                        + " aclfile");
            }
            configuration.users().forEach(words -> lines.add(ConfigurationText.line(
                    words.stream().map(Directive::quoted).collect(Collectors.joining(" ", "user ", "")))));
        }
        // An include behind a rewritten line may set the same again. Then the line has to come last.
        Configuration next = said(ConfigurationText.bytes(lines, before), configuration.pipes());
        for (Setting setting : written) {
            if (setting.changeable() && !next.text(setting).equals(configuration.text(setting))) {
                lines.add(line(setting.name(), configuration, setting));
            }
        }
        // A start takes maxmemory for memory-limit too, but a change of maxmemory is about the data alone.
        if (!next.text(Settings.MEMORY_LIMIT).equals(configuration.text(Settings.MEMORY_LIMIT))
                && written.contains(Settings.MAXMEMORY)) {
            lines.add(line(Settings.MEMORY_LIMIT.name(), configuration, Settings.MEMORY_LIMIT));
        }
        byte[] after = ConfigurationText.bytes(lines, before);
        if (after.length > ConfigurationText.SIZE_MAX) {
            throw new IOException("it would be too large to be read again; keep the users in an aclfile");
        }
        replace(real, after);
    }

    private Configuration said(byte[] text, PipedFiles pipes) throws IOException {
        Configuration said = new Configuration();
        SettingsReader reader = new SettingsReader(said, pipes);
        try {
            earlier.forEach(reader::file);
        } catch (ConfigurationException e) {
            throw new IOException(e.getMessage(), e);
        }
        reader.text(path.toString(), text);
        reader.finish();
        return said;
    }

    /** Null for a line that says nothing, or nothing that can be understood. */
    private static @Nullable Directive parsed(String line) {
        try {
            return Directive.parse(line);
        } catch (ConfigurationException e) {
            return null;
        }
    }

    /** Replaces a file, or the file that a link names, in one step. It keeps its permissions. */
    public static void replace(Path named, byte[] bytes) throws IOException {
        if (PipedFiles.isPipe(named)) {
            throw new IOException(named + " is a pipe or a device, and cannot be written anew");
        }
        Path file = Files.exists(named) ? named.toRealPath() : named;
        Path temporary = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(temporary);
        Files.createFile(temporary);
        PosixFileAttributeView old = Files.getFileAttributeView(file, PosixFileAttributeView.class);
        PosixFileAttributeView view = Files.getFileAttributeView(temporary, PosixFileAttributeView.class);
        if (old != null && view != null && Files.exists(file)) {
            // There may be a password in it: nobody may read it who could not before.
            view.setPermissions(old.readAttributes().permissions());
        }
        Files.write(temporary, bytes, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
        Files.move(temporary, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    }

    private static String line(String name, Configuration configuration, Setting setting) {
        StringJoiner line = new StringJoiner(" ");
        line.add(name);
        String text = configuration.text(setting);
        line.add(setting.type().takesWords() && !text.isEmpty() ? text : Directive.quoted(text));
        return ConfigurationText.line(line.toString());
    }
}
