package io.ringtail.cluster.membership;

import io.ringtail.cluster.transport.Links;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Contacts the seeds of a node at all their addresses. Each attempt looks the names up again, because the nodes behind
 * a name come and go. Confined to the control loop, except for {@link #others}.
 */
final class Seeds {
    private final List<Seed> seeds;
    private final Links links;
    private final Map<Seed, List<Seed>> addresses = new ConcurrentHashMap<>();
    private final Set<Seed> underWay = new HashSet<>();

    Seeds(List<Seed> seeds, Links links) {
        this.seeds = seeds;
        this.links = links;
    }

    /** See {@link Links#meet}. */
    void meet(LongConsumer reached) {
        forEachAddress(address -> links.meet(address.host(), address.port(), reached));
    }

    /** See {@link Links#contact}. */
    void contact() {
        forEachAddress(address -> links.contact(address.host(), address.port()));
    }

    private void forEachAddress(Consumer<Seed> action) {
        for (Seed seed : seeds) {
            if (underWay.add(seed)) {
                links.lookUp(seed.host(), seed.port(), hosts -> {
                    underWay.remove(seed);
                    List<Seed> found = hosts.stream()
                            .map(host -> new Seed(host, seed.port()))
                            .toList();
                    addresses.put(seed, found);
                    found.forEach(action);
                });
            }
        }
    }

    /** How many nodes the seeds name, this one included. A name without a known address stands for one. */
    int nodeCount() {
        return 1 + others().size();
    }

    /** The addresses of the seeds as they were last looked up, without this node's own. */
    List<Seed> others() {
        return seeds.stream()
                .flatMap(seed -> addresses.getOrDefault(seed, List.of(seed)).stream())
                .distinct()
                .toList();
    }
}
