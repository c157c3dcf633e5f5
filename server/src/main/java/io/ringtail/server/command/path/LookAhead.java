package io.ringtail.server.command.path;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.protocol.RequestDecoder;
import io.ringtail.protocol.RequestPreview;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.session.Session;

/** Has the keys of a pipeline's next requests brought closer, many at a time. Confined to its thread. */
final class LookAhead {
    private final CommandTable table;
    private final Call call;
    private final RequestPreview preview = new RequestPreview(Execution.PREFETCH_MAX);
    private int left;

    LookAhead(CommandTable table, Call call) {
        this.table = table;
        this.call = call;
    }

    /** The bytes that were looked at may have changed. */
    void forget() {
        left = 0;
        call.expectNothing();
    }

    /** Called after each request. */
    void advance(RequestDecoder decoder, Session session) {
        if (--left <= 0 && decoder.bufferedBytes() > 0) {
            decoder.preview(preview);
            left = preview.count();
            if (left > 1) {
                call.expect(preview, session.database(), table);
            }
        }
    }
}
