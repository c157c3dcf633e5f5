package io.ringtail.server.script;

import io.ringtail.cluster.clock.WallClock;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.lua.Interpreter;
import io.ringtail.lua.Library;
import io.ringtail.lua.ScriptException;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.config.SmallFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The function libraries of a node. A change is durable before anybody sees it.
 *
 * <p>Safe for concurrent use. Readers take no lock. Changes compile and wait for the disk under the monitor, so an
 * event loop makes none.
 */
public final class Libraries {
    private static final Logger LOG = LoggerFactory.getLogger(Libraries.class);

    /** Of all entries. Nodes that change libraries at the same time may exceed it, so a merge allows twice as much. */
    private static final int BYTES_MAX = 8 << 20;

    /** What happens to the libraries that are there when others are added. */
    public enum Policy {
        APPEND,
        /** A library may be there already with the same code. */
        APPEND_OR_SAME,
        REPLACE,
        FLUSH
    }

    /** A function with its library. */
    public record Callable(Library library, Library.Function function) {}

    /** The library is null for a deletion or a flush, and for code that this node could not load. */
    private record Held(CodeEntry entry, @Nullable Library library) {}

    private final SmallFile storage;
    private final Supplier<Interpreter> interpreters;
    private final Consumer<String> changed;
    private volatile Map<String, Held> byName = Map.of();
    private volatile Map<String, Callable> functions = Map.of();

    /** @param changed told the names that other nodes should learn */
    Libraries(SmallFile storage, Supplier<Interpreter> interpreters, Consumer<String> changed) {
        this.storage = storage;
        this.interpreters = interpreters;
        this.changed = changed;
    }

    /** Loads what the storage has. */
    synchronized void open() throws IOException {
        byte[] content = storage.read();
        Map<String, Held> stored = new TreeMap<>();
        for (MessageReader in = new MessageReader().wrap(content, 0, content.length); in.remaining() > 0; ) {
            CodeEntry entry = CodeEntry.read(in);
            stored.put(entry.name(), loaded(entry));
        }
        show(stored);
    }

    public @Nullable Callable find(String function) {
        return functions.get(function.toLowerCase(Locale.ROOT));
    }

    /** In the order of their names. */
    public List<Library> all() {
        return librariesOf(byName.values().stream());
    }

    private static List<Library> librariesOf(Stream<Held> held) {
        return held.flatMap(each -> Stream.ofNullable(each.library)).toList();
    }

    public int functionCount() {
        return functions.size();
    }

    /**
     * Adds all libraries or none.
     *
     * @param quote around the name of a library that is there already; Redis words this by command
     * @throws ScriptException if one cannot be loaded
     */
    public synchronized void add(List<byte[]> codes, Policy policy, String quote) throws IOException {
        Map<String, Held> next = new TreeMap<>(byName);
        if (policy == Policy.FLUSH) {
            put(next, new Held(entryAfter(next, CodeEntry.FLUSH, CodeEntry.NO_CODE), null));
        }
        List<Library> added = new ArrayList<>();
        for (byte[] code : codes) {
            String name = Library.nameOf(code);
            CodeEntry known = entry(next, name);
            if (policy == Policy.APPEND_OR_SAME && known != null && Arrays.equals(known.code(), code)) {
                continue;
            }
            if (policy != Policy.REPLACE && has(next, name)) {
                throw new CommandException("ERR Library " + quote + name + quote + " already exists");
            }
            added.add(load(code));
            put(next, new Held(entryAfter(next, name, code), added.getLast()));
        }
        checkNames(librariesOf(next.values().stream()), added);
        store(next, 0);
    }

    public synchronized void delete(String name, boolean mayBeDeleted) throws IOException {
        if (has(byName, name)) {
            merge(List.of(entryAfter(byName, name, CodeEntry.NO_CODE)));
        } else if (!mayBeDeleted || !byName.containsKey(name)) {
            throw new CommandException("ERR Library not found");
        }
    }

    private static boolean has(Map<String, Held> all, String name) {
        Held held = all.get(name);
        return held != null && held.entry.code().length > 0;
    }

    private static CodeEntry entryAfter(Map<String, Held> all, String name, byte[] code) {
        long latest = all.values().stream().mapToLong(held -> held.entry.version()).max().orElse(0);
        return new CodeEntry(CodeEntry.Kind.LIBRARY, name, CodeEntry.versionAfter(latest, WallClock.SYSTEM), code);
    }

    private static void checkNames(List<Library> all, List<Library> added) {
        Map<String, Library> owners = new HashMap<>();
        for (Library library : all) {
            for (Library.Function function : library.functions()) {
                Library other = owners.put(function.name().toLowerCase(Locale.ROOT), library);
                if (other != null && (added.contains(library) || added.contains(other))) {
                    throw new CommandException("ERR Function " + function.name() + " already exists");
                }
            }
        }
    }

    /** Takes in what another node has told. */
    synchronized void merge(List<CodeEntry> entries) throws IOException {
        Map<String, Held> next = new TreeMap<>(byName);
        for (CodeEntry entry : entries) {
            if (entry.isLaterThan(entry(next, entry.name())) && entry.isLaterThan(entry(next, CodeEntry.FLUSH))) {
                put(next, loaded(entry));
            }
        }
        if (!next.equals(byName)) {
            store(next, BYTES_MAX);
        }
    }

    private static void put(Map<String, Held> all, Held held) {
        if (held.entry.name().equals(CodeEntry.FLUSH)) {
            all.values().removeIf(other -> !other.entry.isLaterThan(held.entry));
        }
        all.put(held.entry.name(), held);
    }

    private Library load(byte[] code) {
        return interpreters.get().load(code, new LoggingHost() {});
    }

    /** Of code that has loaded before. It gets a second try, because loading has a time limit. */
    private Held loaded(CodeEntry entry) {
        for (int tries = 0; tries < 2 && entry.code().length > 0; tries++) {
            try {
                return new Held(entry, load(entry.code()));
            } catch (ScriptException e) {
                LOG.error("the function library {} does not load here: {}", entry.name(), e.getMessage());
            }
        }
        return new Held(entry, null);
    }

    /** Throws if all libraries together may not have so many bytes. */
    public static void checkTotal(long bytes) {
        if (bytes > BYTES_MAX) {
            throw new CommandException("OOM all function libraries together may have " + BYTES_MAX + " bytes");
        }
    }

    private void store(Map<String, Held> next, int spareBytes) throws IOException {
        MessageWriter out = new MessageWriter().beginBare();
        next.values().forEach(held -> held.entry.write(out));
        checkTotal(out.size() - spareBytes);
        storage.write(out.toByteArray());
        Map<String, Held> before = byName;
        show(next);
        // Also what another node has told: that node may not reach all others.
        next.keySet().stream().filter(name -> !Objects.equals(next.get(name), before.get(name))).forEach(changed);
    }

    /** Two nodes may have given one function name to two libraries. The later library has it. */
    private void show(Map<String, Held> next) {
        Map<String, Callable> callable = new HashMap<>();
        Comparator<Held> byVersion = Comparator.comparingLong(held -> held.entry.version());
        for (Library library : librariesOf(next.values().stream().sorted(byVersion))) {
            for (Library.Function function : library.functions()) {
                callable.put(function.name().toLowerCase(Locale.ROOT), new Callable(library, function));
            }
        }
        byName = next;
        functions = callable;
    }

    Stream<String> names() {
        return byName.keySet().stream();
    }

    @Nullable CodeEntry entry(String name) {
        return entry(byName, name);
    }

    private static @Nullable CodeEntry entry(Map<String, Held> all, String name) {
        Held held = all.get(name);
        return held == null ? null : held.entry;
    }
}
