package io.ringtail.engine.compaction;

/**
 * A rule that lets everything be forgotten, or nothing. Immutable.
 */
record FixedRule(boolean forgets) implements TombstoneRule {
    @Override
    public boolean droppable(long token, long hlc) {
        return forgets;
    }

    @Override
    public boolean droppable(long firstToken, long lastToken, long hlc) {
        return forgets;
    }

    @Override
    public boolean expiryIsFinal(long token, long expireAtMillis) {
        return forgets;
    }

    @Override
    public long expiriesFinalMillis(long firstToken, long lastToken) {
        return forgets ? Long.MAX_VALUE : Long.MIN_VALUE;
    }
}
