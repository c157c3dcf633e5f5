package io.ringtail.server.psync;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.changes.ElementsCommand.Ending;
import io.ringtail.server.changes.RangeElement;
import io.ringtail.server.migration.Answerer;
import io.ringtail.server.migration.ExportTarget;
import io.ringtail.server.psync.ShadowFile.Range;
import io.ringtail.server.remote.RemoteServer;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * What one follower has of one collection: the key and a hash of each element, in ranges. A <i>pass</i>
 * compares all ranges with the cluster in short steps, and makes commands of the differences. This is range-based set
 * reconciliation. Confined to the follower's thread; its owner calls {@link #free}.
 *
 * <ol>
 *   <li>After each step the shadow describes the follower's copy, although that may mix several moments.
 *   <li>So the copy is exact after a pass during which the key has not changed.
 * </ol>
 *
 * <p>The deltas of the store cannot replace the comparison: checkpoints drop them, and long commands, merges and
 * repairs write none.
 */
final class Shadow implements CachedShadow {

    static final Set<String> TYPES = Set.of("set", "hash", "zset", "list", "stream");

    private static final int RANGE_BYTES = 64 << 10;
    static final int HEAP_BYTES = 400;
    private static final int HEAD_PARTS = 5;
    private static final byte[] NONE = {};

    enum Step {
        GOES_ON,
        PASSED,
        /** The shadow is void, and the commands of this step must not be sent. */
        FAILED
    }

    final String type;
    private final ShadowFile file;
    private final FollowerSetup setup;
    private final ElementEdits edits;
    private final List<Range> ranges = new ArrayList<>();

    /** Of the range that is compared next, and of its first element. */
    private int index;

    private long rank;
    private long expireAtMillis;
    private long version;

    /** Its first commands replace whatever the follower has. */
    Shadow(byte[] key, String type, ShadowFile file, FollowerSetup setup, ExportTarget target) throws IOException {
        this.type = type;
        this.file = file;
        this.setup = setup;
        edits = switch (type) {
            case "list" -> new ListEdits(key);
            case "stream" -> new StreamEdits(key, this);
            default -> new MemberEdits(key, type, target.fieldExpiry() != ExportTarget.FieldExpiry.UNREADABLE);
        };
        file.charge(HEAP_BYTES + 2L * key.length);
        edits.commands.addFirst(RemoteServer.request("UNLINK", key));
        ranges.add(file.write(NONE, List.of(), false));
        if (edits instanceof StreamEdits) {
            ranges.add(++index, file.write(new byte[] {StreamEdits.GROUP}, List.of(), false));
        }
    }

    /** Of the key at the last step. */
    long version() {
        return version;
    }

    boolean isLossy() {
        return ranges.stream().anyMatch(Range::isLossy);
    }

    List<List<byte[]>> takeCommands() {
        List<List<byte[]>> taken = List.copyOf(edits.commands);
        edits.commands.clear();
        return taken;
    }

    /** Has the next step begin a pass. Only after steps that have found no difference. */
    void rewind() {
        index = 0;
        rank = 0;
    }

    @Override
    public void free() {
        dropFrom(0);
        file.charge(-HEAP_BYTES - 2L * edits.key.length);
    }

    Step step(Answerer server) throws IOException {
        List<byte[]> request =
                RemoteServer.request("RT.ELEMENTS", edits.key, ranges.get(index).low());
        for (int i = index, bytes = 0;
                bytes < RANGE_BYTES && i < Math.min(ranges.size(), index + setup.stepRanges());
                i++) {
            request.addAll(RemoteServer.request(
                    i + 1 < ranges.size() ? ranges.get(i + 1).low() : NONE,
                    ranges.get(i).digest()));
            bytes += ranges.get(i).low().length;
        }
        if (!(server.exchange(List.of(request)).getFirst() instanceof Reply.Array(List<Reply> parts))
                || !Replies.text(parts.getFirst()).equals(type)) {
            return Step.FAILED;
        }
        version = Replies.number(parts.get(2));
        Ending ending = Ending.valueOf(Replies.text(parts.get(3)));
        if (!edits.beginStep(version)
                || !takeRanges(parts.subList(HEAD_PARTS, parts.size()), ending, Replies.bytes(parts.get(4)))) {
            return Step.FAILED;
        }
        expire(Replies.number(parts.get(1)));
        if (ending != Ending.HEADLESS && index < ranges.size()) {
            return Step.GOES_ON;
        }
        rewind();
        return ending != Ending.HEADLESS && edits.endPass() ? Step.PASSED : Step.GOES_ON;
    }

    private void expire(long millis) {
        // A collection that was empty for a moment has lost its expiry.
        if (millis != 0 && (millis != expireAtMillis || !edits.commands.isEmpty())) {
            edits.emit("PEXPIREAT", edits.key, millis);
        } else if (millis != expireAtMillis) {
            edits.emit("PERSIST", edits.key);
        }
        expireAtMillis = millis;
    }

    private boolean takeRanges(List<Reply> answers, Ending ending, byte[] cut) throws IOException {
        if (ending == Ending.END && edits instanceof ListEdits list) {
            int end = index + answers.size();
            list.removeLast(ranges.subList(end, ranges.size()).stream()
                    .mapToLong(Range::count)
                    .sum());
            dropFrom(end);
        } else if (ending == Ending.CUT) {
            Range whole = ranges.get(index);
            List<RangeElement> elements = file.read(whole);
            int count = countBefore(elements, cut);
            file.free(whole);
            ranges.set(index, file.write(whole.low(), elements.subList(0, count), false));
            ranges.add(
                    index + 1,
                    file.write(
                            cut, elements.subList(count, elements.size()), whole.isLossy() && count < elements.size()));
        }
        for (Reply answer : answers) {
            if (answer instanceof Reply.Bulk(byte[] bytes)) {
                List<RangeElement> now = RangeElement.decode(bytes);
                if (!compare(file.read(ranges.get(index)), now)) {
                    return false;
                }
                replace(now, bytes.length);
            } else {
                rank += ranges.get(index++).count();
            }
        }
        return true;
    }

    private void dropFrom(int first) {
        while (ranges.size() > first) {
            file.free(ranges.removeLast());
        }
    }

    private boolean compare(List<RangeElement> old, List<RangeElement> now) throws IOException {
        int i = 0;
        int j = 0;
        while (i < old.size() || j < now.size()) {
            int oldStart = i;
            int start = j;
            while (i < old.size() || j < now.size()) {
                int order = i == old.size()
                        ? 1
                        : j == now.size() ? -1 : ElementEdits.BY_KEY.compare(old.get(i), now.get(j));
                if (order == 0 && old.get(i).hash() == now.get(j).hash()) {
                    break;
                }
                i += order <= 0 ? 1 : 0;
                j += order >= 0 ? 1 : 0;
            }
            if (i == oldStart && j == start) {
                i++;
                j++;
            } else if (!edits.apply(new ElementEdits.Hunk(rank + start, old.subList(oldStart, i), now, start, j))) {
                return false;
            }
        }
        return true;
    }

    /** Stores the elements of the current range, in several ranges if they are many. An empty range goes. */
    private void replace(List<RangeElement> now, int bytes) throws IOException {
        Range former = ranges.remove(index);
        file.free(former);
        int pieces = Math.min(now.size(), 1 + Math.max(now.size() / setup.rangeElements(), bytes / RANGE_BYTES));
        for (int piece = 0; piece < pieces; piece++) {
            List<RangeElement> part = now.subList(piece * now.size() / pieces, (piece + 1) * now.size() / pieces);
            ranges.add(
                    index++,
                    file.write(
                            piece == 0 ? former.low() : part.getFirst().key(),
                            part,
                            part.stream().anyMatch(edits::loses)));
        }
        rank += now.size();
        if (ranges.isEmpty()) {
            ranges.add(index++, file.write(NONE, now, false));
        } else if (index == 0) {
            Range next = ranges.getFirst();
            ranges.set(0, file.write(NONE, file.read(next), next.isLossy()));
            file.free(next);
        }
    }

    /** Whether a key lies in {@code [from, behind)}: in the range that is being compared, or in one before it. */
    boolean has(byte[] from, byte[] behind, List<RangeElement> current) throws IOException {
        int at = index;
        while (Arrays.compareUnsigned(ranges.get(at).low(), behind) >= 0) {
            at--;
        }
        List<RangeElement> elements = at == index ? current : file.read(ranges.get(at));
        return countBefore(elements, from) < countBefore(elements, behind);
    }

    private static int countBefore(List<RangeElement> elements, byte[] key) {
        int found = Collections.binarySearch(elements, new RangeElement(key, NONE, 0), ElementEdits.BY_KEY);
        return found < 0 ? ~found : found;
    }
}
