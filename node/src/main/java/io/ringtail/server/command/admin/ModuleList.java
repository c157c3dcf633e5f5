package io.ringtail.server.command.admin;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.data.ModuleTypes;
import io.ringtail.server.command.module.ModuleType;
import java.util.List;

/** What {@code MODULE LIST}, {@code HELLO} and {@code INFO} tell of the modules whose types are built in. Stateless. */
final class ModuleList {
    private static final List<ModuleType.Module> MODULES = ModuleTypes.modules();

    private ModuleList() {}

    static void answer(ReplyWriter reply) {
        reply.arrayHeader(MODULES.size());
        for (ModuleType.Module module : MODULES) {
            reply.mapHeader(4);
            reply.bulk("name");
            reply.bulk(module.title());
            reply.bulk("ver");
            reply.integer(ModuleType.Module.VERSION);
            reply.bulk("path");
            reply.bulk("");
            reply.bulk("args");
            reply.arrayHeader(0);
        }
    }

    /** The values of the lines {@code module} of {@code INFO}. */
    static List<String> descriptions() {
        return MODULES.stream()
                .map(module -> "name=" + module.title() + ",ver=" + ModuleType.Module.VERSION
                        + ",api=1,filters=0,usedby=[],using=[],options=[]")
                .toList();
    }
}
