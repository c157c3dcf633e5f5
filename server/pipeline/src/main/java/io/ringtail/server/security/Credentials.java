package io.ringtail.server.security;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * All users and secrets of a node, in two layers. Immutable; pure.
 *
 * <p>What commands have changed is shared: all nodes merge it, and the later version of a name counts. What the
 * settings say is configured, and stays on its node. A shared entry hides a configured one of a lower version. An
 * edited setting takes the version of the shared entry, and so counts until the next command.
 *
 * <p>Settings are not shared because one node that starts with a wrong file would then open or lock the whole cluster.
 */
record Credentials(Map<String, Credential> configured, Map<String, Credential> shared) {
    static final Credentials NONE = new Credentials(Map.of(), Map.of());

    private static final long DELETION_KEPT_MILLIS = TimeUnit.DAYS.toMillis(365);

    static Credentials decode(byte[] bytes) {
        Map<String, Credential> configured = new HashMap<>();
        Map<String, Credential> shared = new HashMap<>();
        MessageReader in = new MessageReader().wrap(bytes, 0, bytes.length);
        while (in.remaining() > 0) {
            Map<String, Credential> layer = in.readBoolean() ? shared : configured;
            Credential entry = Credential.read(in);
            layer.put(entry.name(), entry);
        }
        return new Credentials(configured, shared);
    }

    byte[] encode() {
        MessageWriter out = new MessageWriter();
        configured.values().forEach(entry -> entry.write(out.writeBoolean(false)));
        shared.values().forEach(entry -> entry.write(out.writeBoolean(true)));
        return Arrays.copyOf(out.bytes(), out.size());
    }

    private static Credential in(Map<String, Credential> layer, String name) {
        return layer.getOrDefault(name, new Credential(name, 0, ""));
    }

    /** The entry that counts. */
    Credential get(String name) {
        Credential own = in(configured, name);
        Credential common = in(shared, name);
        return common.version() > own.version() || common.text().equals(own.text()) ? common : own;
    }

    Set<String> names() {
        Set<String> names = new HashSet<>(configured.keySet());
        names.addAll(shared.keySet());
        return names;
    }

    long nextVersion(long nowMillis) {
        return Math.max(nowMillis, shared.values().stream().mapToLong(Credential::version).max().orElse(0) + 1);
    }

    long sharedBytes() {
        return shared.values().stream().mapToLong(Credential::heapBytes).sum();
    }

    /** After a start with these settings. */
    Credentials startedWith(Map<String, String> texts) {
        Map<String, Credential> next = new HashMap<>(configured);
        Stream.concat(texts.keySet().stream(), configured.keySet().stream()).forEach(name -> {
            String text = texts.getOrDefault(name, "");
            if (!text.equals(in(configured, name).text())) {
                next.put(name, new Credential(name, in(shared, name).version(), text));
            }
        });
        return new Credentials(next, shared);
    }

    /** After entries that count were written to the settings: the next start must not take them for edits. */
    Credentials saved(Predicate<Credential> isWritten) {
        Map<String, Credential> next = new HashMap<>(configured);
        for (String name : names()) {
            Credential own = in(configured, name);
            if (!own.text().equals(get(name).text()) && isWritten.test(get(name))) {
                next.put(name, new Credential(name, own.version(), get(name).text()));
            }
        }
        return new Credentials(next, shared);
    }

    /** The same for a text that need not be the one that counts. It stays hidden. */
    Credentials savedAs(String name, String text) {
        Map<String, Credential> next = new HashMap<>(configured);
        next.computeIfPresent(name, (_, own) ->
                own.version() < in(shared, name).version() ? new Credential(name, own.version(), text) : own);
        return new Credentials(next, shared);
    }

    /** @param changes each later than the shared entry of its name */
    Credentials with(List<Credential> changes, long nowMillis) {
        Map<String, Credential> next = new HashMap<>(shared);
        next.values().removeIf(entry -> entry.isUser() && entry.text().isEmpty()
                && entry.version() < nowMillis - DELETION_KEPT_MILLIS && in(configured, entry.name()).text().isEmpty());
        changes.forEach(entry -> next.put(entry.name(), entry));
        return new Credentials(configured, next);
    }
}
