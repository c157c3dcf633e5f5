package io.ringtail.server.peer;

import io.ringtail.server.config.SmallFile;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's own key, and how it recognises each other member: the file {@code peers} of
 * {@code docs/formats/peers.md}. It is to members what {@code known_hosts} is to SSH.
 *
 * <p>Safe for concurrent use. Changes are guarded by the monitor, and written by another thread soon after. A change
 * that a crash loses costs little: the member then has to prove a password once more.
 */
public final class MemberKeys {
    private static final Logger LOG = LoggerFactory.getLogger(MemberKeys.class);

    private sealed interface Entry {}

    private record Keyed(NodeKey.Public key) implements Entry {}

    /** The member may still run a version that has no key. */
    private record Keyless() implements Entry {}

    private final SmallFile file;
    private final Predicate<Runnable> offload;
    private final NodeKey ownKey;
    private final Map<Long, Entry> entries = new ConcurrentHashMap<>();
    private final AtomicBoolean isUnsaved = new AtomicBoolean();
    /** Held while the file is written. Event loops never take it. */
    private final Object writing = new Object();

    private Set<Long> members = Set.of();

    private MemberKeys(SmallFile file, Predicate<Runnable> offload, NodeKey ownKey) {
        this.file = file;
        this.offload = offload;
        this.ownKey = ownKey;
    }

    /** With a new key, and without a file. */
    static MemberKeys inMemory() {
        return new MemberKeys(SmallFile.NONE, _ -> true, NodeKey.random());
    }

    /**
     * Reads the file. Waits for the disk.
     *
     * @param storedMembers the others in the stored topology. Without a file they are from before there were keys
     * @param offload runs a task that waits for the disk; false if it has no room for it
     */
    public static MemberKeys open(SmallFile file, Collection<Long> storedMembers, Predicate<Runnable> offload)
            throws IOException {
        ByteBuffer in = ByteBuffer.wrap(file.read());
        if (!in.hasRemaining()) {
            MemberKeys known = new MemberKeys(file, offload, NodeKey.random());
            storedMembers.forEach(id -> known.entries.put(id, new Keyless()));
            return known;
        }
        try {
            MemberKeys known = new MemberKeys(file, offload, NodeKey.read(in));
            while (in.hasRemaining()) {
                known.entries.put(in.getLong(), in.get() == 0 ? new Keyless() : new Keyed(NodeKey.Public.read(in)));
            }
            known.members = Set.copyOf(known.entries.keySet());
            return known;
        } catch (BufferUnderflowException e) {
            throw new IOException("the file peers ends in the middle of an entry", e);
        }
    }

    NodeKey ownKey() {
        return ownKey;
    }

    boolean hasKey(long memberId, NodeKey.Public key) {
        return entries.get(memberId) instanceof Keyed known && known.key.equals(key);
    }

    boolean isKeyless(long memberId) {
        return entries.get(memberId) instanceof Keyless;
    }

    boolean isAnyKeyless() {
        return entries.containsValue(new Keyless());
    }

    /**
     * Forgets all nodes but these.
     *
     * @param mayBeKeyless whether members without an entry may run a version that has no key
     */
    synchronized void members(Set<Long> others, boolean mayBeKeyless) {
        // A node that was always alone needs no file.
        if (!others.equals(members)) {
            members = others;
            entries.keySet().retainAll(others);
            if (mayBeKeyless) {
                others.forEach(id -> entries.putIfAbsent(id, new Keyless()));
            }
            saveSoon();
        }
    }

    /** Does nothing if the node is no member. */
    void noteKey(long nodeId, NodeKey.Public key) {
        note(nodeId, new Keyed(key));
    }

    /** Does nothing if the node is no member. */
    void noteKeyless(long nodeId) {
        note(nodeId, new Keyless());
    }

    private synchronized void note(long nodeId, Entry entry) {
        boolean isChanged = members.contains(nodeId) && !entry.equals(entries.put(nodeId, entry));
        // Each new connection repeats a write that has failed.
        if (isChanged || isUnsaved.get()) {
            saveSoon();
        }
    }

    private void saveSoon() {
        isUnsaved.set(true);
        boolean ignored = offload.test(this::maybeSave);
    }

    /** Writes the file if it is out of date. Waits for the disk. */
    void maybeSave() {
        synchronized (writing) {
            try {
                if (isUnsaved.getAndSet(false)) {
                    file.write(encode());
                }
            } catch (IOException e) {
                isUnsaved.set(true);
                LOG.warn(
                        "the keys of the members cannot be stored yet, and a restart would lose them: {}",
                        e.toString());
            }
        }
    }

    private synchronized byte[] encode() {
        long keyed = entries.values().stream().filter(Keyed.class::isInstance).count();
        ByteBuffer out = ByteBuffer.allocate((int) (1 + keyed) * NodeKey.SIZE + entries.size() * (Long.BYTES + 1));
        ownKey.write(out);
        entries.forEach((id, entry) -> {
            switch (entry) {
                case Keyed known -> known.key.write(out.putLong(id).put((byte) 1));
                case Keyless _ -> out.putLong(id).put((byte) 0);
            }
        });
        return out.array();
    }
}
