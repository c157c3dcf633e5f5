package io.ringtail.server.web;

import io.netty.handler.codec.http.HttpResponseStatus;

/** Ends a look at keys with an HTTP error. */
final class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient Response response;

    RefusedException(HttpResponseStatus status, String reason) {
        super(reason, null, false, false);
        response = Response.error(status, reason);
    }

    Response response() {
        return response;
    }
}
