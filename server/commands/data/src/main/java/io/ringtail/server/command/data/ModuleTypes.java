package io.ringtail.server.command.data;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.server.command.CommandFailure;
import io.ringtail.server.command.bloom.BloomType;
import io.ringtail.server.command.cms.CountMinType;
import io.ringtail.server.command.cuckoo.CuckooType;
import io.ringtail.server.command.dump.ModuleId;
import io.ringtail.server.command.json.JsonType;
import io.ringtail.server.command.module.ModuleType;
import io.ringtail.server.command.tdigest.DigestType;
import io.ringtail.server.command.topk.TopKType;
import java.util.List;
import java.util.Optional;

/** The types that Redis has as modules. */
public final class ModuleTypes {
    static final List<ModuleType<?>> ALL =
            List.of(JsonType.TYPE, BloomType.TYPE, CuckooType.TYPE, CountMinType.TYPE, TopKType.TYPE, DigestType.TYPE);

    private ModuleTypes() {}

    /** The modules that clients are told of. */
    public static List<ModuleType.Module> modules() {
        return ALL.stream().map(ModuleType::module).distinct().toList();
    }

    /** The type that can be restored from a payload with this id. */
    public static Optional<ModuleType<?>> readerOf(ModuleId id) {
        return ALL.stream().filter(type -> type.reads(id)).findFirst();
    }

    static ModuleType<?> of(CollectionType type) {
        return ALL.stream()
                .filter(each -> each.type() == type)
                .findFirst()
                .orElseThrow(() -> new CommandFailure("ERR this node has no commands for a " + type.title()));
    }
}
