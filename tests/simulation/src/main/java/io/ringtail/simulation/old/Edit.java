package io.ringtail.simulation.old;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Commands that take effect together, the keys that they change, and the model that they leave. Immutable. */
record Edit(List<String> keys, List<String> commands, KeyModel result) {
    /** @param next drawn for the result of this one */
    Edit then(Edit next) {
        return new Edit(
                Stream.concat(keys.stream(), next.keys.stream()).distinct().toList(),
                Stream.concat(commands.stream(), next.commands.stream()).toList(),
                next.result);
    }

    boolean setsExpiry() {
        return commands.stream().anyMatch(command -> command.contains("PEXPIREAT "));
    }

    /** The requests of a transaction, or the only command. */
    List<String> transaction() {
        return commands.size() == 1
                ? commands
                : Stream.of(List.of("MULTI"), commands, List.of("EXEC"))
                        .flatMap(List::stream)
                        .toList();
    }

    /**
     * The same commands as a script. It has no blanks, because blanks separate the words of a request.
     *
     * @param isLong whether it leaves the event loop, so that its commands run at different times
     */
    List<String> script(boolean isLong) {
        String body = commands.stream()
                .map(command -> "redis.call('" + command.replace(" ", "','") + "')")
                .collect(Collectors.joining(";"));
        return List.of("EVAL " + (isLong ? "for\ti=1,110000\tdo\tend;" : "") + body + " " + keys.size() + " "
                + String.join(" ", keys));
    }
}
