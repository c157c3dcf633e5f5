package io.ringtail.server.net;

import io.netty.channel.Channel;
import io.ringtail.cluster.memory.MemoryBudget;
import io.ringtail.server.loop.RateLimitedLog;
import org.slf4j.LoggerFactory;

/** Counts what an idle connection takes toward the budget of clients, for as long as it is open. Stateless. */
final class ConnectionCost {
    /** The objects of the channel, the conversation and the session. */
    private static final int PLAIN_BYTES = 4 << 10;

    /** The same with the objects of TLS. */
    private static final int TLS_BYTES = 7 << 10;

    private static final RateLimitedLog WARNINGS = new RateLimitedLog(LoggerFactory.getLogger(ConnectionCost.class));

    private ConnectionCost() {}

    /** Returns false if the connection would leave too little memory for requests. */
    static boolean tryCount(Channel channel, MemoryBudget budget) {
        int bytes = channel.pipeline().get(TlsGate.class) == null ? PLAIN_BYTES : TLS_BYTES;
        if (!budget.hasLastingRoomFor(bytes)) {
            WARNINGS.warn("refused a connection: memory-limit is too low for more clients");
            return false;
        }
        budget.addLasting(bytes);
        channel.closeFuture().addListener(_ -> budget.addLasting(-bytes));
        return true;
    }
}
