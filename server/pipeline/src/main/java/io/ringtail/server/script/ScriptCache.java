package io.ringtail.server.script;

import io.ringtail.cluster.clock.WallClock;
import io.ringtail.lua.Script;
import io.ringtail.server.command.CommandFailure;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The scripts of {@code EVAL} and {@code SCRIPT LOAD}, by digest. When it is full, the oldest script of {@code EVAL}
 * gives way. Safe for concurrent use; only changes take the monitor.
 */
public final class ScriptCache {
    private static final int OVERHEAD_BYTES = 1000;

    private record Cached(Script script, long version, boolean isLoaded) {}

    private final Map<String, Cached> byDigest = new ConcurrentHashMap<>();
    private final LinkedHashSet<String> evaluated = new LinkedHashSet<>();
    private final long bytesMax;
    private final WallClock clock;
    private final Consumer<String> changed;
    private long flushVersion;
    private long latestVersion;
    private long bytes;
    private long evictedCount;

    /** @param changed told the names that other nodes should learn */
    ScriptCache(long bytesMax, WallClock clock, Consumer<String> changed) {
        this.clock = clock;
        this.bytesMax = bytesMax;
        this.changed = changed;
    }

    /** By its digest, in any case. */
    public @Nullable Script find(String digest) {
        Cached cached = byDigest.get(digest);
        cached = cached == null ? byDigest.get(digest.toLowerCase(Locale.ROOT)) : cached;
        return cached == null ? null : cached.script;
    }

    /** Keeps a script that compiles. Without room a script of {@code EVAL} is not kept, and a loaded one refused. */
    public synchronized void add(Script script, boolean isLoaded) {
        latestVersion = CodeEntry.versionAfter(latestVersion, clock);
        if (put(script, latestVersion, isLoaded)) {
            changed.accept(script.sha());
        } else if (isLoaded) {
            throw new CommandFailure("OOM loaded scripts may take " + bytesMax + " bytes: use SCRIPT FLUSH");
        }
    }

    private boolean put(Script script, long version, boolean isLoaded) {
        Cached known = byDigest.get(script.sha());
        long needed = known == null ? OVERHEAD_BYTES + script.size() : 0;
        while (bytes + needed > bytesMax && !evaluated.isEmpty()) {
            remove(evaluated.getFirst());
            evictedCount++;
        }
        if (bytes + needed > bytesMax) {
            return false;
        }
        bytes += needed;
        Cached kept = known == null
                ? new Cached(script, version, isLoaded)
                : new Cached(known.script, Math.max(version, known.version), isLoaded || known.isLoaded);
        byDigest.put(script.sha(), kept);
        boolean ignored = kept.isLoaded ? evaluated.remove(script.sha()) : evaluated.add(script.sha());
        return true;
    }

    private void remove(String digest) {
        evaluated.remove(digest);
        bytes -= OVERHEAD_BYTES + Objects.requireNonNull(byDigest.remove(digest)).script.size();
    }

    public synchronized void flush() {
        merge(flushAt(CodeEntry.versionAfter(latestVersion, clock)));
        changed.accept(CodeEntry.FLUSH);
    }

    private static CodeEntry flushAt(long version) {
        return new CodeEntry(CodeEntry.Kind.LOADED_SCRIPT, CodeEntry.FLUSH, version, CodeEntry.NO_CODE);
    }

    /** Takes in what another node has told. */
    synchronized void merge(CodeEntry entry) {
        latestVersion = Math.max(latestVersion, entry.version());
        if (entry.version() <= flushVersion) {
            return;
        }
        if (entry.name().equals(CodeEntry.FLUSH)) {
            flushVersion = entry.version();
            byDigest.values().stream()
                    .filter(cached -> cached.version <= flushVersion)
                    .forEach(cached -> remove(cached.script.sha()));
        } else {
            // Without room here its clients get NOSCRIPT, and then the reason from SCRIPT LOAD.
            boolean isLoaded = entry.kind() == CodeEntry.Kind.LOADED_SCRIPT;
            boolean ignored = put(Script.of(entry.code()), entry.version(), isLoaded);
        }
    }

    Stream<String> names() {
        return Stream.concat(Stream.of(CodeEntry.FLUSH), byDigest.keySet().stream());
    }

    /** The latest flush stands for a script that is gone. */
    synchronized CodeEntry entry(String name) {
        Cached cached = byDigest.get(name);
        if (cached == null) {
            return flushAt(flushVersion);
        }
        CodeEntry.Kind kind = cached.isLoaded ? CodeEntry.Kind.LOADED_SCRIPT : CodeEntry.Kind.EVALUATED_SCRIPT;
        return new CodeEntry(kind, name, cached.version, cached.script.body());
    }

    public int count() {
        return byDigest.size();
    }

    /** How many scripts of {@code EVAL} have given way since the start. */
    public synchronized long evictedCount() {
        return evictedCount;
    }

    public synchronized long bytes() {
        return bytes;
    }
}
