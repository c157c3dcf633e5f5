package io.ringtail.cluster.ring;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.topology.ReaderCatalog;
import io.ringtail.cluster.topology.Topology;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The ring of a topology that is being voted on, made before it is known whether it will be the next: members that
 * adopt an epoch at different moments refuse each other's requests in between, so what takes milliseconds is done while
 * all are still in the one before. Confined to one thread.
 */
public final class RingAhead {
    private final Set<Flaw> flaws;
    private @Nullable Ring made;

    public RingAhead(Set<Flaw> flaws) {
        this.flaws = flaws;
    }

    /** Has the ring of what may be decided soon. */
    public void prepare(Topology proposed) {
        of(proposed);
    }

    /** The ring of a topology: the one made last, if it is that one's. */
    public Ring of(Topology decided) {
        Topology topology = decided.withCatalog(ReaderCatalog.EMPTY);
        Ring known = made;
        if (known == null || !known.topology().equals(topology)) {
            known = Ring.of(topology, flaws);
            made = known;
        }
        return known;
    }
}
