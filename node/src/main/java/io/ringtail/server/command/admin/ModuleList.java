package io.ringtail.server.command.admin;

import io.ringtail.server.command.data.ModuleTypes;
import io.ringtail.server.command.module.ModuleType;
import io.ringtail.server.command.service.Fields;
import java.util.List;

/** What {@code MODULE LIST}, {@code HELLO} and {@code INFO} tell of the modules whose types are built in. Stateless. */
final class ModuleList {
    private static final List<ModuleType.Module> MODULES = ModuleTypes.modules();

    private ModuleList() {}

    static List<Fields> fields() {
        return MODULES.stream().map(ModuleList::describe).toList();
    }

    private static Fields describe(ModuleType.Module module) {
        return new Fields()
                .add("name", module.title())
                .add("ver", ModuleType.Module.VERSION)
                .add("path", "")
                .add("args", List.of());
    }

    /** The values of the lines {@code module} of {@code INFO}. */
    static List<String> descriptions() {
        return MODULES.stream()
                .map(module -> "name=" + module.title() + ",ver=" + ModuleType.Module.VERSION
                        + ",api=1,filters=0,usedby=[],using=[],options=[]")
                .toList();
    }
}
