package io.ringtail.server.web;

import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.NetUtil;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.config.Settings;
import io.ringtail.server.loop.Addresses;
import io.ringtail.server.security.Account;
import io.ringtail.server.security.Security;
import io.ringtail.server.session.Principal;
import io.ringtail.server.session.Topic;
import java.net.SocketAddress;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the user of an HTTP request. Every request brings name and password, so a change of users applies at once.
 * Safe for concurrent use.
 */
record Access(Services services) {
    private static final String BASIC = "Basic ";

    /** Answers with a refusal, or with what {@code served} does for the request's user. */
    CompletableFuture<Response> asUser(
            SocketAddress peer, HttpRequest http, Function<Visitor, CompletableFuture<Response>> served) {
        Security security = services.security();
        boolean isOpen = security.accounts().isOpen();
        if (isOpen && services.configuration().isYes(Settings.PROTECTED_MODE)
                && !(Addresses.isLoopback(peer) && namesNoSite(http.headers().get("Host", "")))) {
            return Response.refuse(HttpResponseStatus.FORBIDDEN, "Only localhost is served, because protected-mode is"
                    + " on and there is no password. Set requirepass to serve other machines and host names.");
        }
        String client = "addr=" + Addresses.text(peer) + " name=http";
        String header = http.headers().get("Authorization");
        if (header == null && !isOpen) {
            return Response.refuse(HttpResponseStatus.UNAUTHORIZED, "Log in with a user of the cluster.");
        }
        Account account = header == null ? security.accounts().defaultAccount() : logIn(header, client);
        if (account == null) {
            return Response.refuse(HttpResponseStatus.UNAUTHORIZED, "Wrong user or password, or the user is off.");
        }
        return served.apply(new Visitor(account, Addresses.text(peer), client));
    }

    /** A site can point its own name at 127.0.0.1, and a browser then lets that site read the answers. */
    private static boolean namesNoSite(String hostAndPort) {
        String host = hostAndPort.replaceFirst(":[0-9]+$", "");
        return host.equalsIgnoreCase("localhost")
                || NetUtil.isValidIpV4Address(host)
                || NetUtil.isValidIpV6Address(host);
    }

    private @Nullable Account logIn(String header, String client) {
        if (!header.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
            return null;
        }
        String[] pair;
        try {
            pair = Topic.text(Base64.getDecoder().decode(header.substring(BASIC.length()).strip())).split(":", 2);
        } catch (IllegalArgumentException e) {
            return null;
        }
        byte[] name = Topic.bytes(pair[0].isEmpty() ? Principal.DEFAULT_NAME : pair[0]);
        return pair.length < 2 ? null : services.security().authenticate(name, Topic.bytes(pair[1]), () -> client);
    }
}
