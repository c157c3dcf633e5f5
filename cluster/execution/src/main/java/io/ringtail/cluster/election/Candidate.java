package io.ringtail.cluster.election;

import io.ringtail.cluster.replication.EntryLog;
import io.ringtail.cluster.replication.Proposer;
import io.ringtail.cluster.shard.ShardLoop;

/** What the loop that holds this node's elections works with. */
public record Candidate(ShardLoop at, EntryLog log, Proposer proposer, Voter voter) {}
