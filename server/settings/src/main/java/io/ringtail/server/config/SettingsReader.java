package io.ringtail.server.config;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Brings what an operator has given, files and options, into a {@link Configuration}, the later over the earlier. It
 * does not stop at what is wrong, so that all of that can be said at once.
 *
 * <p>Takes {@code redis.conf} as it is: see {@link RedisDirectives}. Confined to one thread. {@link #finish} comes
 * last.
 */
public final class SettingsReader {
    private static final int INCLUDE_DEPTH_MAX = 16;
    private static final int FILES_MAX = 1000;
    /** The least that {@code memory-limit} takes. */
    private static final long MEMORY_LIMIT_MIN_BYTES = 64L << 20;

    private final Configuration configuration;
    private final PipedFiles pipes;
    private final List<String> problems = new ArrayList<>();
    private final Set<String> withoutEffect = new LinkedHashSet<>();
    private final List<String> remarks = new ArrayList<>();
    private final List<List<String>> users = new ArrayList<>();
    private final SocketLines socketLines = new SocketLines();
    private final Synonyms synonyms = new Synonyms();
    private final Map<Setting, Path> sources = new HashMap<>();
    /** Null while lines are read that were not given as a file. */
    private @Nullable Path reading;
    private boolean hasMemoryLimit;
    private int files;

    public SettingsReader(Configuration configuration) {
        this(configuration, configuration.pipes());
    }

    SettingsReader(Configuration configuration, PipedFiles pipes) {
        this.configuration = configuration;
        this.pipes = pipes;
    }

    /**
     * What is wrong, each in one line that names the place, if there is one. With any of it the configuration must not
     * be used.
     */
    public List<String> problems() {
        return problems;
    }

    /** What an operator should know of what was taken, each in one line. */
    public List<String> remarks() {
        List<String> all = new ArrayList<>(remarks);
        if (!withoutEffect.isEmpty()) {
            all.add("without effect here: " + String.join(", ", withoutEffect));
        }
        return all;
    }

    /** Whether the operator has said how much memory there is to use, by whatever name. */
    public boolean saysMemoryLimit() {
        return hasMemoryLimit || configuration.differs(Settings.MAXMEMORY);
    }

    /** The file that has given a setting its value; null if no file has, or the text that was given directly. */
    @Nullable Path sourceOf(Setting setting) {
        return sources.get(setting);
    }

    /** Reads a file, and those it includes. */
    public void file(Path path) {
        file(path, 0);
    }

    private void file(Path path, int depth) {
        if (++files > FILES_MAX) {
            throw new ConfigurationException("more than " + FILES_MAX + " files are included");
        }
        Path including = reading;
        reading = path;
        try {
            text(path.toString(), pipes.read(path, ConfigurationText.SIZE_MAX), depth);
        } catch (IOException e) {
            throw new ConfigurationException("cannot read configuration file " + path + ": " + FileFailure.reason(e));
        } finally {
            reading = including;
        }
    }

    /** Reads standard input to its end. */
    public void standardInput() throws IOException {
        text("standard input", pipes.standardInput());
    }

    /** Reads lines that are in no file; {@code place} is what messages call them. */
    public void text(String place, byte[] bytes) {
        text(place, bytes, 0);
    }

    private void text(String place, byte[] bytes, int depth) {
        List<String> lines;
        try {
            lines = ConfigurationText.lines(bytes);
        } catch (ConfigurationException e) {
            problems.add(place + " " + e.getMessage());
            return;
        }
        if (lines.stream().allMatch(String::isBlank)) {
            // The program that was to print a password into a pipe may have failed.
            remarks.add(place + " is empty");
        }
        for (int i = 0; i < lines.size(); i++) {
            String line = place + ", line " + (i + 1);
            try {
                Directive directive = Directive.parse(lines.get(i));
                if (directive != null) {
                    take(directive, depth, line);
                }
            } catch (ConfigurationException e) {
                problems.add(line + ": " + e.getMessage());
            }
        }
    }

    /** Takes an option of the command line. */
    public void option(String name, List<String> values) {
        take(Directive.option(name, values));
    }

    /** Takes a setting that a program gives to an embedded node. */
    public void setting(String name, String value) {
        take(new Directive(name, List.of(value), -1, false));
    }

    private void take(Directive directive) {
        try {
            take(directive, 0, null);
        } catch (ConfigurationException e) {
            problems.add(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Takes one directive. Only a file may have been written for another server, so only its lines are adapted.
     *
     * @param line where the directive stands; null if it is in no file
     */
    private void take(Directive directive, int depth, @Nullable String line) {
        String name = directive.name().toLowerCase(Locale.ROOT);
        if (name.equals("include")) {
            include(directive, depth);
            return;
        }
        String value = String.join(" ", directive.values());
        if (name.equals("user")) {
            // An option or a program may give the whole line as one value.
            users.add(directive.values().size() > 1 ? directive.values() : List.of(value.strip().split("\\s+", -1)));
            return;
        }
        String refusal = RedisDirectives.refusal(name, value);
        if (refusal != null) {
            throw new ConfigurationException("'" + name + "' cannot be ignored: " + refusal);
        }
        if (RedisDirectives.isUnset(name, value)) {
            return;
        }
        if (RedisDirectives.isWithoutEffect(name)) {
            checkSwallowsNothing(directive);
            withoutEffect.add(name);
            return;
        }
        Setting setting = Settings.find(RedisDirectives.settingName(name));
        if (setting == null) {
            takeUnknown(directive, line);
            return;
        }
        if (SocketLines.concern(setting)) {
            takeOfSocket(directive, setting, line);
            return;
        }
        checkCount(directive, setting);
        if (setting.isSettable()) {
            sources.compute(setting, (_, _) -> reading);
            hasMemoryLimit |= setting == Settings.MEMORY_LIMIT;
            if (name.equals(Settings.DIR.name())) {
                configuration.dataDirectoryIsDir();
            }
            String taken = line == null ? value : RedisValues.nearest(setting, value);
            if (!taken.equals(value)) {
                remarks.add(line + ": '" + name + "' is taken as '" + taken + "', the most that there is here");
            }
            configuration.start(setting.name(), setting == Settings.MAXMEMORY_POLICY ? nearestPolicy(taken) : taken);
        } else {
            checkSwallowsNothing(directive);
            takeFixed(setting, value);
        }
    }

    private void takeOfSocket(Directive directive, Setting setting, @Nullable String line) {
        if (directive.values().size() > 1) {
            checkSwallowsNothing(directive);
        }
        try {
            checkCount(directive, setting);
            configuration.start(setting.name(), directive.values().getFirst());
        } catch (ConfigurationException e) {
            socketLines.addMistake(setting, (line == null ? "" : line + ": ") + e.getMessage());
        }
    }

    private void takeUnknown(Directive directive, @Nullable String line) {
        String unknown = (directive.isOption() ? "unknown option '--" : "unknown setting '") + directive.name() + "'";
        if (!advice(directive).isEmpty()) {
            throw new ConfigurationException(unknown + advice(directive));
        }
        Setting meant = Synonyms.of(directive.name());
        if (line == null) {
            throw new ConfigurationException(unknown + (meant == null ? "" : ": did you mean '" + meant.name() + "'?"));
        }
        String danger = IgnoredLines.dangerOfUnknown(directive);
        if (danger != null) {
            throw new ConfigurationException(unknown + ": " + danger);
        }
        if (meant == null) {
            remarks.add(line + ": " + unknown + " is passed over");
        } else {
            synonyms.add(line + ": " + unknown, meant);
        }
    }

    private static void checkSwallowsNothing(Directive directive) {
        String swallowed = IgnoredLines.swallowed(directive);
        if (swallowed != null) {
            throw new ConfigurationException("'" + directive.name() + "' has no effect, and " + swallowed);
        }
    }

    /** For those who separate name and value as other files do. */
    private static String advice(Directive directive) {
        String name = directive.name();
        boolean separated = name.indexOf('=') > 0 || name.endsWith(":") || (directive.values().size() > 1 && directive.values().getFirst().equals("="));
        return separated ? ": name and value are separated by a blank, as in 'port 6379'" : "";
    }

    private static void checkCount(Directive directive, Setting setting) {
        if (directive.values().isEmpty()) {
            throw new ConfigurationException("'" + directive.name() + "' has no value");
        }
        boolean takesWords = setting.type().takesWords();
        if (directive.commentIndex() > 0 || (directive.commentIndex() == 0 && takesWords)) {
            throw new ConfigurationException("there is a comment behind the value of '" + directive.name()
                    + "', which would become part of it; give it a line of its own, or put the value into quotes");
        }
        if (directive.values().size() > 1 && !takesWords && setting.isSettable()) {
            throw new ConfigurationException("'" + directive.name() + "' takes one value, and there are " + directive.values().size()
                    + "; a value with blanks stands in quotes" + advice(directive));
        }
    }

    /** A file may name a policy that only another server has. That has never stopped a start. */
    private String nearestPolicy(String value) {
        String policy = value.toLowerCase(Locale.ROOT);
        if (policy.equals("allkeys-lrm") || policy.equals("volatile-lrm")) {
            String nearest = policy.replace("-lrm", "-lru");
            remarks.add("maxmemory-policy " + policy + " is taken as " + nearest + ": reads count as uses too");
            return nearest;
        }
        try {
            return Settings.MAXMEMORY_POLICY.parse(value);
        } catch (ConfigurationException e) {
            remarks.add(e.getMessage() + "; it is taken as noeviction");
            return Settings.MAXMEMORY_POLICY.defaultText();
        }
    }

    /** What Redis lets people choose and Ringtail does not. */
    private void takeFixed(Setting setting, String value) {
        if (setting != Settings.SAVE && !value.equalsIgnoreCase(setting.defaultText())) {
            // What SAVE wants to be on disk now and then is there at once.
            withoutEffect.add(setting.name() + " " + value);
        }
    }

    private void include(Directive directive, int depth) {
        if (depth == INCLUDE_DEPTH_MAX) {
            throw new ConfigurationException("files include each other more than " + INCLUDE_DEPTH_MAX + " deep");
        }
        if (directive.values().isEmpty() || directive.commentIndex() > 0) {
            throw new ConfigurationException("'include' takes names of files");
        }
        for (String pattern : directive.values()) {
            List<Path> included;
            try {
                included = configuration.relativePaths().included(pattern, remarks::add);
            } catch (IllegalArgumentException e) {
                throw new ConfigurationException("'" + pattern + "' names no file: " + e.getMessage());
            }
            included.forEach(path -> file(path, depth + 1));
        }
    }

    /** Sees to what only the whole of it tells. */
    public void finish() {
        long maxmemoryBytes = configuration.number(Settings.MAXMEMORY);
        if (maxmemoryBytes > 0 && !hasMemoryLimit) {
            long limit = Math.max(maxmemoryBytes, MEMORY_LIMIT_MIN_BYTES);
            configuration.start(Settings.MEMORY_LIMIT.name(), Long.toString(limit));
            if (!configuration.differs(Settings.MAXMEMORY_POLICY)) {
                remarks.add("maxmemory is taken as memory-limit, " + (limit >> 20) + "mb: memory for caches and new"
                        + " data; what is more is on disk, and nothing is refused or evicted for it");
            }
        }
        configuration.users(users);
        socketLines.finish(configuration, problems, remarks);
        synonyms.finish(configuration, problems, remarks);
    }
}
