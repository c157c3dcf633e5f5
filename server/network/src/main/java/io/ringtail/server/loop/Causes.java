package io.ringtail.server.loop;

import io.netty.channel.ConnectTimeoutException;
import java.io.EOFException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;

/** Puts the failure of a socket into words. Many exceptions have no message, or name a system call in it. Pure. */
public final class Causes {
    private static final String REFUSED = "Connection refused";

    private Causes() {}

    public static String text(Throwable cause) {
        String message = cause.getMessage();
        return switch (cause) {
            case NoRouteToHostException _ -> "there is no route to the host";
            case UnknownHostException _ -> "there is no host of that name";
            case ConnectTimeoutException _ -> "there is no answer in time";
            case ClosedChannelException _, EOFException _ when message == null -> "the connection was closed";
            default ->
                message == null ? cause.getClass().getSimpleName() : message.contains(REFUSED) ? REFUSED : message;
        };
    }
}
