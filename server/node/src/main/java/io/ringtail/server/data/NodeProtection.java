package io.ringtail.server.data;

import io.ringtail.cluster.register.TopologyFile;
import io.ringtail.cluster.topology.Member;
import io.ringtail.server.loop.OffloadPool;
import io.ringtail.server.peer.MemberKeys;
import io.ringtail.server.peer.Protection;
import io.ringtail.server.security.NodePasswords;
import java.io.IOException;
import java.util.List;

/** Gives the node port what it needs of the node's users and of its data directory. Safe for concurrent use. */
record NodeProtection(NodePasswords ofUsers) implements Protection {
    /** Waits for the disk. */
    static MemberKeys knownMembers(NodeFile file, OffloadPool pool) throws IOException {
        List<Member> stored = TopologyFile.othersBefore(file.files(), file.directory());
        return MemberKeys.open(file, stored.stream().map(Member::id).toList(), pool::offer);
    }

    @Override
    public boolean isOn() {
        return ofUsers.isRequired();
    }

    @Override
    public List<byte[]> passwords() {
        return ofUsers.valid();
    }
}
