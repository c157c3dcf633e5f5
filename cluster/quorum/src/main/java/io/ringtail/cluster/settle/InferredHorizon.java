package io.ringtail.cluster.settle;

/**
 * The horizon that all members know of, in a cluster whose gossip does not carry horizons yet.
 *
 * <p>A member becomes whole through a time only after it has heard that all have closed that time. So once all are
 * whole through a time that nobody had closed in some earlier reports, all have heard later reports. Those show at
 * least the same horizon, unless a restart or another epoch has taken it back. Confined to the control loop.
 */
final class InferredHorizon {
    /**
     * What one look at the reports of all members shows.
     *
     * @param incarnations the sum of those of the members, which grows with each restart
     */
    record Reports(long epoch, long incarnations, long closedByAny, long wholeByAll) {}

    private Reports earlier = new Reports(0, 0, 0, 0);
    private long known;

    /** 0 if there is none. */
    long advance(Reports now) {
        if (now.epoch != earlier.epoch || now.incarnations != earlier.incarnations || earlier.wholeByAll == 0) {
            known = 0;
            earlier = now;
        } else if (now.wholeByAll > earlier.closedByAny) {
            known = earlier.wholeByAll;
            earlier = now;
        }
        return known;
    }
}
