package io.ringtail.server.web;

import io.netty.handler.codec.http.HttpResponseStatus;

/** Ends a look at keys with an HTTP error. */
final class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int statusCode;
    private final String reason;

    RefusedException(HttpResponseStatus status, String reason) {
        super(reason, null, false, false);
        statusCode = status.code();
        this.reason = reason;
    }

    Response response() {
        return Response.error(HttpResponseStatus.valueOf(statusCode), reason);
    }
}
