package io.ringtail.cluster.scan;

/** Which keys are asked for. Filters that are equal take the same keys. */
@FunctionalInterface
public interface KeyFilter {
    boolean takes(byte[] array, int offset, int size);
}
