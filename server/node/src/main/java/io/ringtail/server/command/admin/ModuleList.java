package io.ringtail.server.command.admin;

import io.ringtail.search.index.IndexHome;
import io.ringtail.server.command.data.ModuleTypes;
import io.ringtail.server.command.module.ModuleType;
import io.ringtail.server.command.service.Fields;
import java.util.List;
import java.util.stream.Stream;

/** What {@code MODULE LIST}, {@code HELLO} and {@code INFO} tell of the modules whose types are built in. Stateless. */
final class ModuleList {
    /** Clients pair the version of search with that of Redis, which Ringtail reports as 7.4. */
    private static final BuiltIn SEARCH = new BuiltIn("search", 21_020);

    private static final List<BuiltIn> MODULES = Stream.concat(
                    ModuleTypes.modules().stream().map(each -> new BuiltIn(each.title(), ModuleType.Module.VERSION)),
                    IndexHome.isLuceneAvailable() ? Stream.of(SEARCH) : Stream.empty())
            .toList();

    private record BuiltIn(String title, int version) {}

    private ModuleList() {}

    static List<Fields> fields() {
        return MODULES.stream().map(ModuleList::describe).toList();
    }

    private static Fields describe(BuiltIn module) {
        return new Fields()
                .add("name", module.title())
                .add("ver", module.version())
                .add("path", "")
                .add("args", List.of());
    }

    /** The values of the lines {@code module} of {@code INFO}. */
    static List<String> descriptions() {
        return MODULES.stream()
                .map(module -> "name=" + module.title() + ",ver=" + module.version()
                        + ",api=1,filters=0,usedby=[],using=[],options=[]")
                .toList();
    }
}
