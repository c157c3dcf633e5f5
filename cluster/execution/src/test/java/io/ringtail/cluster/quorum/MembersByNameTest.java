package io.ringtail.cluster.quorum;

import static io.ringtail.cluster.execution.ExecutionLayer.executionOf;
import static io.ringtail.cluster.quorum.QuorumWorld.hlc;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.execution.ExecutionLayer;
import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.engine.record.Context;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Whether a set has a member, as commands ask that name it: by two reads, of the header and of the member, which not
 * the same replicas need answer. Node 4 asks; nodes 1 to 3 have the set, and are asked in that order.
 */
class MembersByNameTest {
    /** Who began the set, and who has changed it since. */
    private static final long FIRST = 98;

    private static final long SECOND = 99;

    private final QuorumWorld world = ExecutionLayer.world(5);
    private final Key set = world.keyOf("set", 1, 2, 3);
    private final Key member = MemberKeys.set(new Key(), set, Record.TYPE_SET, new byte[] {'m'}, 0, 1);
    private final ClientState client = new ClientState();

    private final Record begun = changed(new Record(), hlc(0), FIRST, true, true);
    private final Record added = added(hlc(0), FIRST);

    @AfterEach
    void nothingIsLeft() {
        world.end();
    }

    private static Record added(long hlc, long actor) {
        return new Record().addSibling(hlc, actor, new Context(), new byte[0], 0, 0, 0).detach();
    }

    private static Record changed(Record header, long hlc, long actor, boolean adds, boolean begins) {
        return new Record().copyOf(header).changeMembers(hlc, actor, Record.TYPE_SET, adds, new Context().of(header), begins, 0).detach();
    }

    /** A removal of a member, or the deletion of a set. */
    private static Record removed(Record before, long hlc) {
        return new Record().copyOf(before).addTombstone(hlc, SECOND, new Context().of(before)).detach();
    }

    private void put(Key key, Record record, int... nodes) {
        for (int id : nodes) {
            world.node(id).put(key, record);
        }
    }

    /** @param meanwhile run when the first answers have come */
    private boolean isMember(Runnable meanwhile) {
        QuorumWorld.Node node = world.node(4);
        node.beginTurn();
        executionOf(node).begin(client);
        boolean[] resumed = new boolean[1];
        assertThat(executionOf(node).fetcher().fetch(client, new Key[] {set, member}, 2, -1, () -> resumed[0] = true))
                .isFalse();
        world.pass(2);
        meanwhile.run();
        world.pass(500);
        assertThat(resumed[0]).isTrue();
        Record header = new Record();
        Record found = new Record();
        boolean isThere = executionOf(node).view().readRecord(set, header)
                && executionOf(node).view().readRecord(member, found)
                && header.hasMember(found, executionOf(node).view().nowMillis());
        executionOf(node).fetcher().release(client);
        return isThere;
    }

    /**
     * Node 3 alone has heard of the set's deletion, and has written what it holds to a table since; node 1 has never
     * heard of the removal. Nodes 1 and 2 have answered what the header is when node 2, which was to say more of the
     * member, dies, and node 3 is asked in its place.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberThatWasRemovedDoesNotComeBackWhenItsSetIsDeleted(boolean additionIsInAnOlderTable) {
        Record header = changed(begun, hlc(1), SECOND, false, false);
        put(set, header, 1, 2, 3);
        put(member, added, 1, 2, 3);
        if (additionIsInAnOlderTable) {
            world.node(3).flush();
        }
        put(member, removed(added, hlc(1)), 2, 3);
        put(set, removed(header, hlc(2)), 3);
        world.node(3).flush();
        assertThat(isMember(() -> world.isolate(2))).isFalse();
    }

    /** Node 1 was away when the database was cleared, and when the member was added again and removed. */
    @Test
    void aMemberThatWasRemovedAfterAClearingDoesNotComeBack() {
        put(set, begun, 1, 2, 3);
        put(member, added, 1, 2, 3);
        for (int id = 2; id <= 3; id++) {
            QuorumWorld.Node node = world.node(id);
            node.data.lock(Stripes.ALL);
            node.data.clear(0, hlc(1));
            node.data.unlock();
            node.put(set, changed(node.held(set), hlc(2), SECOND, true, true));
            node.put(member, added(hlc(2), SECOND));
            node.put(set, changed(node.held(set), hlc(3), SECOND, false, false));
            node.put(member, removed(node.held(member), hlc(3)));
        }
        assertThat(isMember(() -> {})).isFalse();
    }
}
