package io.ringtail.server.command.json;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** JSON Merge Patch (RFC 7396) on packed values. Stateless. */
final class MergePatch {
    private MergePatch() {}

    /** @param target null if there is none */
    static byte[] apply(@Nullable JsonValue target, JsonValue patch, Budget budget) {
        TextBuffer out = new TextBuffer(budget, patch.size());
        apply(target, patch, out, budget);
        return out.finish();
    }

    private static void apply(@Nullable JsonValue target, JsonValue patch, TextBuffer out, Budget budget) {
        budget.spendOnText(patch.size());
        if (patch.kind() != JsonKind.OBJECT) {
            patch.addTo(out);
            return;
        }
        JsonValue object =
                target != null && target.kind() == JsonKind.OBJECT ? target : JsonValue.detached(JsonText.EMPTY_OBJECT);
        // The target is small and the patch may be large, so the target's names are the ones that are looked up.
        Map<ByteBuffer, JsonValue> changes = new HashMap<>();
        Set<ByteBuffer> names = new HashSet<>();
        for (JsonValue member = object.firstPacked(); member != null; member = member.nextPacked()) {
            budget.spend(Budget.STEPS_OF_ENTRY);
            names.add(ByteBuffer.wrap(member.name()));
        }
        for (JsonValue change = patch.firstPacked(); change != null; change = change.nextPacked()) {
            if (names.contains(ByteBuffer.wrap(change.name()))) {
                changes.put(ByteBuffer.wrap(change.name()), change);
            }
        }
        out.add('{');
        for (JsonValue member = object.firstPacked(); member != null; member = member.nextPacked()) {
            JsonValue change = changes.get(ByteBuffer.wrap(member.name()));
            if (change == null) {
                member.addTo(out.separate().add(member.name()).add(':'));
            } else {
                addChanged(member, change, out, budget);
            }
        }
        for (JsonValue change = patch.firstPacked(); change != null; change = change.nextPacked()) {
            if (!names.contains(ByteBuffer.wrap(change.name()))) {
                addChanged(null, change, out, budget);
            }
        }
        out.add('}');
    }

    private static void addChanged(@Nullable JsonValue member, JsonValue change, TextBuffer out, Budget budget) {
        budget.spend(1);
        if (change.kind() != JsonKind.NULL) {
            apply(member, change, out.separate().add(change.name()).add(':'), budget);
        }
    }
}
