package io.ringtail.server.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
 * one step. A secret is written to the file that it came from. A file that gets a new secret is closed to other users.
 * Confined to one thread at a time.
 */
public final class ConfigurationFile {
    private static final List<Setting> SECRETS = List.of(
            Settings.REQUIREPASS,
            Settings.CLUSTER_SECRET,
            Settings.TLS_KEY_FILE_PASS,
            Settings.TLS_CLIENT_KEY_FILE_PASS);

    private final Path path;
    private final List<Path> earlier;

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
        Configuration said = new Configuration();
        SettingsReader reader = read(said, before, configuration.pipes());
        Map<Setting, Path> elsewhere = new LinkedHashMap<>();
        for (Setting secret : SECRETS) {
            if (!said.text(secret).equals(configuration.text(secret))
                    && reader.sourceOf(secret) instanceof Path source
                    && !PipedFiles.isPipe(source)) {
                elsewhere.put(secret, source);
                said.start(secret.name(), configuration.text(secret));
            }
        }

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
            Setting setting = directive == null ? null : settingOf(directive);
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
        Configuration next = new Configuration();
        read(next, ConfigurationText.bytes(lines, before), configuration.pipes());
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
        for (Map.Entry<Setting, Path> secret : elsewhere.entrySet()) {
            rewriteSecret(secret.getValue(), secret.getKey(), configuration);
        }
        boolean hasNewSecret = SECRETS.stream().anyMatch(each -> written.contains(each) && configuration.differs(each));
        replace(real, after, hasNewSecret || changesUsers);
    }

    private static void rewriteSecret(Path file, Setting secret, Configuration configuration) throws IOException {
        try {
            byte[] before = Files.readAllBytes(file);
            List<String> lines = ConfigurationText.lines(before);
            lines.replaceAll(line -> parsed(line) instanceof Directive directive && settingOf(directive) == secret
                    ? line(directive.name(), configuration, secret)
                    : line);
            replacePrivately(file, ConfigurationText.bytes(lines, before));
        } catch (IOException e) {
            throw new IOException(
                    secret.name() + " comes from " + file + ", which cannot be written: " + FileFailure.reason(e), e);
        }
    }

    private static @Nullable Setting settingOf(Directive directive) {
        return Settings.find(RedisDirectives.settingName(directive.name()));
    }

    /** Puts into {@code said} what a start would read if this file had a text. */
    private SettingsReader read(Configuration said, byte[] text, PipedFiles pipes) throws IOException {
        SettingsReader reader = new SettingsReader(said, pipes);
        try {
            earlier.forEach(reader::file);
        } catch (ConfigurationException e) {
            throw new IOException(e.getMessage(), e);
        }
        reader.text(path.toString(), text);
        reader.finish();
        return reader;
    }

    /** Null for a line that says nothing, or nothing that can be understood. */
    private static @Nullable Directive parsed(String line) {
        try {
            return Directive.parse(line);
        } catch (ConfigurationException e) {
            return null;
        }
    }

    /** Replaces a file by one with secrets. If everybody could read the file, only its owner can afterwards. */
    public static void replacePrivately(Path named, byte[] bytes) throws IOException {
        replace(named, bytes, true);
    }

    /** Replaces a file, or the file that a link names, in one step. */
    private static void replace(Path named, byte[] bytes, boolean hasSecrets) throws IOException {
        if (PipedFiles.isPipe(named)) {
            throw new IOException(named + " is a pipe or a device, and cannot be written anew");
        }
        Path file = Files.exists(named) ? named.toRealPath() : named;
        Path temporary = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(temporary);
        if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Set<PosixFilePermission> ownerOnly = PosixFilePermissions.fromString("rw-------");
            Set<PosixFilePermission> old = Files.exists(file) ? Files.getPosixFilePermissions(file) : ownerOnly;
            Files.createFile(temporary, PosixFilePermissions.asFileAttribute(ownerOnly));
            if (!hasSecrets || !old.contains(PosixFilePermission.OTHERS_READ)) {
                Files.setPosixFilePermissions(temporary, old);
            }
        } else {
            Files.createFile(temporary);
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
