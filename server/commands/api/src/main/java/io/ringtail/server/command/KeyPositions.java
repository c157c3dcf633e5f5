package io.ringtail.server.command;

import io.ringtail.protocol.Request;
import java.util.function.IntConsumer;

/** Which arguments of a request are keys, by the command table. Pure. */
public final class KeyPositions {
    private KeyPositions() {}

    /** Calls {@code keys} with the index of each argument that is a key. */
    public static void forEach(Command command, Request request, IntConsumer keys) {
        Command.KeyFinder finder = command.keyFinder();
        if (finder != null) {
            finder.find(request, keys);
            return;
        }
        if (command.firstKey() <= 0) {
            return;
        }
        int last = command.lastKey() < 0 ? request.count() + command.lastKey() : command.lastKey();
        int step = Math.max(1, command.keyStep());
        for (int i = command.firstKey(); i <= last && i < request.count(); i += step) {
            keys.accept(i);
        }
    }

    /** Finds the keys that follow their number, which is argument {@code index}. */
    public static Command.KeyFinder countedAt(int index) {
        return (request, keys) -> {
            long count = index < request.count() ? Numbers.longOr(request, index, 0) : 0;
            for (int i = 1; i <= count && count < request.count() - index; i++) {
                keys.accept(index + i);
            }
        };
    }

    /** Finds a destination in argument 1, and the sources that follow their number behind it. */
    public static void findStoredAndCounted(Request request, IntConsumer keys) {
        keys.accept(1);
        countedAt(2).find(request, keys);
    }

    /** Whether the command can have keys at all. */
    public static boolean hasKeys(Command command) {
        return command.keyFinder() != null || command.firstKey() > 0;
    }
}
