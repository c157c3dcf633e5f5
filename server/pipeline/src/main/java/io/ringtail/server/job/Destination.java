package io.ringtail.server.job;

import io.ringtail.cluster.route.Places;

/**
 * The queue that a job is to run in. Immutable.
 *
 * @param memberId the slot's owner; {@link Places#SELF} for this node, {@link Places#NOBODY} during an election
 * @param copies how many nodes have the job's writes when another member answers
 * @param isWide whether the job may touch other slots too
 */
public record Destination(long memberId, int slot, boolean isLed, int copies, boolean isWide) {}
