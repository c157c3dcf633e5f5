package io.ringtail.server.peer;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The proofs of one handshake between two nodes that have keys and no cluster secret. Each side proves its key. The
 * connecting side also proves each of its passwords, and the accepting side the one that it has too.
 *
 * <p>The accepting side proves nothing before the other has, so who connects gets nothing to guess passwords by. Made
 * for each handshake; confined to its loop.
 */
final class Proofs {
    /** Each proof is the beginning of an HMAC. */
    static final int SIZE = 16;

    /** With the proof of the key they fill the 255 bytes that a message has for proofs. */
    static final int PASSWORDS_MAX = 14;

    /** @param answer for READY */
    record Accepted(Pass pass, byte[] answer) {}

    private final Guard guard;
    private final Pass.ByKey claim;
    private final byte[] hello;
    private final byte[] challenge;
    private final List<byte[]> passwords;

    /** @param claim the id and the key that the other side has sent */
    Proofs(Guard guard, Pass.ByKey claim, byte[] hello, byte[] challenge) {
        this.guard = guard;
        this.claim = claim;
        this.hello = hello;
        this.challenge = challenge;
        this.passwords = guard.passwords().stream().limit(PASSWORDS_MAX).toList();
    }

    /** For PROOF. */
    byte[] offer() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(proof(Handshake.Side.CONNECTING, agreedSecret()));
        passwords.forEach(password -> out.writeBytes(proof(Handshake.Side.CONNECTING, password)));
        return out.toByteArray();
    }

    /** Judges what came in PROOF; null if it is not enough. */
    @Nullable
    Accepted accept(byte[] offer) {
        byte[] password = provedPassword(Handshake.Side.CONNECTING, offer);
        Pass pass = pass(Handshake.Side.CONNECTING, offer, password);
        if (pass == null) {
            return null;
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(proof(Handshake.Side.ACCEPTING, agreedSecret()));
        if (password != null) {
            out.writeBytes(proof(Handshake.Side.ACCEPTING, password));
        }
        return new Accepted(pass, out.toByteArray());
    }

    /** Judges what came in READY; null if it is not enough. */
    @Nullable
    Pass confirm(byte[] answer) {
        return pass(Handshake.Side.ACCEPTING, answer, provedPassword(Handshake.Side.ACCEPTING, answer));
    }

    private @Nullable Pass pass(Handshake.Side side, byte[] given, byte @Nullable [] password) {
        Pass pass = password == null ? claim : new Pass.BySecret();
        // In this order, a stranger cannot make a protected node compute an agreement.
        return guard.honours(pass) && isAmong(proof(side, agreedSecret()), given) ? pass : null;
    }

    private byte @Nullable [] provedPassword(Handshake.Side side, byte[] given) {
        return passwords.stream()
                .filter(password -> isAmong(proof(side, password), given))
                .findFirst()
                .orElse(null);
    }

    private byte[] agreedSecret() {
        return guard.known().ownKey().secretWith(claim.key());
    }

    private byte[] proof(Handshake.Side side, byte[] secret) {
        return Arrays.copyOf(Handshake.hmac(secret, side, hello, challenge), SIZE);
    }

    private static boolean isAmong(byte[] expected, byte[] given) {
        boolean isFound = false;
        for (int at = 0; at + SIZE <= given.length; at += SIZE) {
            isFound |= Handshake.equal(expected, Arrays.copyOfRange(given, at, at + SIZE));
        }
        return isFound;
    }
}
