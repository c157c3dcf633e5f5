package io.ringtail.server.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one running server. Made by the command line, read by everybody; hot paths do not ask here but keep
 * the value and {@link #whenChanged} tells them.
 *
 * <p>Safe for concurrent use. A change of several settings is checked whole before any of them takes effect.
 */
public final class Configuration {
    /** What a node tells as a port that it does not have. A topology cannot hold 0, and nobody serves on this one. */
    public static final int NO_PORT = 1;

    private record Listener(Setting setting, Consumer<Configuration> action) {}

    /**
     * What the machine allows of a number, which its type cannot know. {@code reason} is what who wants more is told.
     */
    private record Ceiling(long max, String reason) {}

    private final Map<Setting, String> values = new ConcurrentHashMap<>();
    private final Map<Setting, Ceiling> ceilings = new ConcurrentHashMap<>();
    private final Set<Setting> changed = ConcurrentHashMap.newKeySet();
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private final PipedFiles pipes = new PipedFiles();
    private @Nullable ConfigurationFile file;
    private volatile List<List<String>> users = List.of();
    /** Whether the data directory was given as {@code dir}, which Redis makes its working directory. */
    private volatile boolean hasDir;

    /** The value in its canonical form. */
    public String text(Setting setting) {
        if (setting == Settings.DIR) {
            return Path.of(text(Settings.DATA_DIR)).toAbsolutePath().normalize().toString();
        }
        return values.getOrDefault(setting, setting.defaultText());
    }

    /** The value of a setting that is a number or a size. */
    public long number(Setting setting) {
        return Long.parseLong(text(setting));
    }

    /** {@link #number}, for settings that end below 2^31. */
    public int integer(Setting setting) {
        return Math.toIntExact(number(setting));
    }

    public boolean isYes(Setting setting) {
        return text(setting).equals("yes");
    }

    public List<String> words(Setting setting) {
        return List.of(text(setting).split(" ", -1));
    }

    /** The hard limit for unread replies of one client class, in bytes; {@link Long#MAX_VALUE} when it has none. */
    public long outputLimitBytes(String clientClass) {
        String limits = limitsByClass(text(Settings.CLIENT_OUTPUT_BUFFER_LIMIT)).get(clientClass);
        long limit = limits == null ? 0 : Long.parseLong(limits.split(" ", -1)[1]);
        return limit == 0 ? Long.MAX_VALUE : limit;
    }

    /** Calls {@code action} now and after each change of {@code setting}. */
    public void whenChanged(Setting setting, Consumer<Configuration> action) {
        listeners.add(new Listener(setting, action));
        action.accept(this);
    }

    /**
     * Sets one value at start, whatever it is.
     *
     * @throws ConfigurationException when there is no such setting or it does not take the value
     */
    public void start(String name, String value) {
        Setting setting = Settings.find(name);
        if (setting == null) {
            throw new ConfigurationException("unknown setting '" + name + "'");
        }
        String parsed = setting.parse(value);
        String known = text(setting);
        // The one setting that may be given several times.
        put(setting, setting == Settings.KEYSPACE && !known.isEmpty() ? known + "; " + parsed : parsed);
    }

    /**
     * Sets several values at run time: all or none.
     *
     * @throws ConfigurationException when one is unknown, fixed at start, or not taken
     */
    public void change(Map<String, String> changes) {
        Map<Setting, String> parsed = new LinkedHashMap<>();
        changes.forEach((name, value) -> {
            Setting setting = Settings.find(name);
            if (setting == null) {
                throw new ConfigurationException(
                        "ERR Unknown option or number of arguments for CONFIG SET - '" + name + "'");
            }
            if (!setting.changeable()) {
                throw failed(name, "can't set immutable config");
            }
            String canonical;
            try {
                canonical = setting.type().canonical(value);
            } catch (IllegalArgumentException e) {
                throw failed(name, String.valueOf(e.getMessage()));
            }
            Ceiling ceiling = ceilings.get(setting);
            if (ceiling != null && Long.parseLong(canonical) > ceiling.max) {
                throw failed(name, ceiling.reason);
            }
            parsed.put(setting, canonical);
        });
        parsed.forEach(this::put);
        changed.addAll(parsed.keySet());
        for (Listener listener : listeners) {
            if (parsed.containsKey(listener.setting())) {
                listener.action().accept(this);
            }
        }
    }

    /**
     * Has {@link #change} refuse more than {@code max}, and lowers what is there to that.
     *
     * @param setting a number
     * @param reason what who wants more is told
     */
    public void ceiling(Setting setting, long max, String reason) {
        ceilings.put(setting, new Ceiling(max, reason));
        if (number(setting) > max) {
            start(setting.name(), Long.toString(max));
        }
    }

    public static ConfigurationException failed(String name, String reason) {
        return new ConfigurationException(
                "ERR CONFIG SET failed (possibly related to argument '" + name + "') - " + reason);
    }

    private void put(Setting setting, String canonical) {
        String value = canonical;
        if (setting == Settings.CLIENT_OUTPUT_BUFFER_LIMIT) {
            // Classes that are not named keep the limits they had.
            value = String.join(" ", limitsByClass(text(setting) + " " + canonical).values());
        } else if (setting == Settings.BIND || setting == Settings.NODE_BIND) {
            value = String.join(" ", BindAddresses.of(List.of(canonical.strip().split("\\s+", -1))));
        }
        values.put(setting, value);
    }

    /** The four words of each class. Of a class that is named twice the later ones count. */
    private static Map<String, String> limitsByClass(String canonical) {
        Map<String, String> byClass = new LinkedHashMap<>();
        List<String> words = List.of(canonical.split(" ", -1));
        for (int i = 0; i + 3 < words.size(); i += 4) {
            byClass.put(words.get(i), String.join(" ", words.subList(i, i + 4)));
        }
        return byClass;
    }

    /** Remembers the file it was read from, which {@link #rewrite} writes. */
    public void file(ConfigurationFile file) {
        this.file = file;
    }

    public @Nullable ConfigurationFile file() {
        return file;
    }

    /** Reads the files that the settings come from. */
    public PipedFiles pipes() {
        return pipes;
    }

    /** Whether the setting has been given a value since the start. */
    public boolean wasChanged(Setting setting) {
        return changed.contains(setting);
    }

    /** Whether the value is not the default one. */
    public boolean differs(Setting setting) {
        return !text(setting).equals(setting.defaultText());
    }

    /** Whether the setting has been given a value, be it the default one. */
    boolean isGiven(Setting setting) {
        return values.containsKey(setting);
    }

    /** A copy on which {@link #change} has been tried. */
    public Configuration with(Map<String, String> changes) {
        Configuration copy = new Configuration();
        copy.values.putAll(values);
        copy.ceilings.putAll(ceilings);
        copy.change(changes);
        return copy;
    }

    /** The file that a setting names. A relative name is first looked for in the data directory, as in Redis. */
    public Path path(Setting setting) {
        try {
            Path inData = Path.of(text(Settings.DATA_DIR)).resolve(text(setting));
            return Files.exists(inData) ? inData : Path.of(text(setting));
        } catch (IllegalArgumentException e) {
            throw failed(setting.name(), "that is no name of a file");
        }
    }

    /** Where {@code logfile}, {@code pidfile} or {@code unixsocket} is made; empty for none. */
    public String outputFile(Setting setting) {
        return relativePaths().output(text(setting));
    }

    RelativePaths relativePaths() {
        return new RelativePaths(Path.of(text(Settings.DATA_DIR)), hasDir);
    }

    void dataDirectoryIsDir() {
        hasDir = true;
    }

    /** The words behind {@code user}, of each such line. */
    public List<List<String>> users() {
        return users;
    }

    public void users(List<List<String>> lines) {
        users = List.copyOf(lines);
    }

    /** Whether clients have no port without TLS. */
    public boolean isTlsOnly() {
        return text(Settings.PORT).equals("0") && differs(Settings.TLS_PORT);
    }

    /** Whether clients have a Unix socket and no port. Then no other port is opened unless a setting names it. */
    public boolean isSocketOnly() {
        return text(Settings.PORT).equals("0") && needsUnixSocket();
    }

    /** Whether the Unix socket is the only address of the server that clients can know beforehand. */
    public boolean needsUnixSocket() {
        return differs(Settings.UNIXSOCKET) && !hasKnownPort();
    }

    boolean hasKnownPort() {
        return isTlsOnly() || clientPort() != 0;
    }

    /** Whether other nodes can connect to this one. */
    public boolean hasNodePort() {
        return !isSocketOnly() || differs(Settings.NODE_PORT);
    }

    /** The port for TLS, if there is one; 0 for any. */
    public int tlsPort() {
        return port(Settings.TLS_PORT);
    }

    /** The port that the node is known by, and that its other ports follow from; 0 for any. */
    public int clientPort() {
        return isTlsOnly() ? tlsPort() : port(Settings.PORT);
    }

    private int port(Setting setting) {
        return text(setting).equals("auto") ? 0 : integer(setting);
    }
}
