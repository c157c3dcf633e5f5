package io.ringtail.cluster.transfer;

/**
 * How many bytes a second a node hands over to new replicas. Immutable.
 *
 * @param bytesPerSecond {@code stream-rate}: to all members together
 * @param farBytesPerSecond {@code datacenter-stream-rate}: of those, to members in other data centers
 */
public record StreamRates(long bytesPerSecond, long farBytesPerSecond) {
    public static final StreamRates DEFAULT = new StreamRates(50L << 20, 50L << 20);
}
