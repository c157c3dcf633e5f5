package io.ringtail.cluster.submit;

import io.ringtail.cluster.quorum.Acceptances;

/** Counts the acceptances of what is written for a client of another node. */
public interface OtherClients {
    Acceptances of(long memberId, long clientName);
}
