package io.ringtail.server.command.data;

import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.WRITE;

import io.ringtail.cluster.view.DataView;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyEvent;
import io.ringtail.server.command.ManyStrings;

/** {@code MSETEX}. Stateless; the handler is confined to the thread that runs its call. */
final class SetManyCommand {
    private SetManyCommand() {}

    static void register(CommandTable table) {
        table.add("msetex", -4, SetManyCommand::run)
                .flags(WRITE, DENYOOM)
                .keyFinder(ManyStrings::keys)
                .docs(
                        "8.4.0",
                        "O(N), N keys",
                        "Stores several values at one moment, on a condition and with an expiry if asked.",
                        "numkeys key value [key value ...] [NX|XX] [EX seconds|PX milliseconds"
                                + "|EXAT unix-time-seconds|PXAT unix-time-milliseconds|KEEPTTL]");
    }

    private static void run(Call call) {
        Request request = call.request();
        ManyStrings arguments = ManyStrings.of(request);
        boolean hasTime = arguments.hasTime(request);
        long endMillis = hasTime ? ExpireTime.ofNamed(call, arguments.expiry(), "msetex") : 0;
        if (arguments.condition() != ManyStrings.Condition.ANY && !arguments.isMetBy(countExisting(call, arguments))) {
            call.reply().integer(0);
            return;
        }
        DataView data = call.data();
        for (int i = ManyStrings.FIRST; i < arguments.end(); i += 2) {
            Key key = call.key(i);
            if (hasTime && endMillis <= data.nowMillis()) {
                data.delete(key);
                call.changed(KeyEvent.DEL, i);
                continue;
            }
            boolean keepsEnd = !hasTime && arguments.expiry() > 0 && data.read(key, call.record(), ValuePart.NONE);
            long keyEndMillis = keepsEnd ? call.record().expireAtMillis() : endMillis;
            data.write(key, request.array(), request.offset(i + 1), request.size(i + 1), keyEndMillis);
            if (hasTime) {
                call.changed(KeyEvent.EXPIRE, i);
            }
            call.changed(KeyEvent.SET, i);
        }
        call.reply().integer(1);
    }

    private static int countExisting(Call call, ManyStrings arguments) {
        int count = 0;
        for (int i = ManyStrings.FIRST; i < arguments.end(); i += 2) {
            count += call.data().exists(call.key(i)) ? 1 : 0;
        }
        return count;
    }
}
