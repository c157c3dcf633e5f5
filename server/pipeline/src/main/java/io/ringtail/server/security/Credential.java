package io.ringtail.server.security;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.config.ByteText;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Setting;
import io.ringtail.server.session.Topic;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A user or a secret as nodes exchange and store it: {@code docs/formats/users.md}. Texts have one character for each
 * byte. Immutable.
 *
 * @param version about the time of the change, in milliseconds since 1970
 * @param text the rules of a user, or a secret; empty for none
 * @param previous the secret before, which is valid before {@code previousEndMillis}
 */
record Credential(String name, long version, String text, String previous, long previousEndMillis) {
    /** No user has a blank in its name. */
    static final String PASSWORD = " requirepass";

    static final String CLUSTER_SECRET = " cluster-secret";

    private static final int OVERHEAD_BYTES = 128;
    private static final Comparator<Credential> ORDER = Comparator.comparingLong(Credential::version)
            .thenComparing(Credential::text)
            .thenComparing(Credential::previous)
            .thenComparingLong(Credential::previousEndMillis);

    Credential(String name, long version, String text) {
        this(name, version, text, "", 0);
    }

    static String textOf(Configuration configuration, Setting secret) {
        return Topic.text(ByteText.bytes(configuration.text(secret)));
    }

    static Credential read(MessageReader in) {
        return new Credential(readText(in), in.readLong(), readText(in), readText(in), in.readLong());
    }

    private static String readText(MessageReader in) {
        return Topic.text(in.readBytes(UserRules.BYTES_MAX));
    }

    void write(MessageWriter out) {
        out.writeBytes(Topic.bytes(name), 0, name.length())
                .writeLong(version)
                .writeBytes(Topic.bytes(text), 0, text.length())
                .writeBytes(Topic.bytes(previous), 0, previous.length())
                .writeLong(previousEndMillis);
    }

    boolean isUser() {
        return !name.startsWith(" ");
    }

    boolean isLaterThan(@Nullable Credential other) {
        return other == null || ORDER.compare(this, other) > 0;
    }

    boolean acceptsPrevious(long nowMillis) {
        return nowMillis < previousEndMillis && !previous.isEmpty() && !text.isEmpty();
    }

    /** The secret after a change. Setting the same secret again can only shorten the time of the previous one. */
    Credential replacedBy(String secret, long nextVersion, long nowMillis, long graceMillis) {
        if (secret.length() > UserRules.BYTES_MAX) {
            throw new CommandException("ERR a secret has at most " + UserRules.BYTES_MAX + " bytes");
        }
        if (graceMillis == 0) {
            // A node whose clock is behind must not accept the previous secret either.
            return new Credential(name, nextVersion, secret);
        }
        long endMillis = nowMillis + graceMillis;
        return secret.equals(text)
                ? new Credential(name, nextVersion, secret, previous, Math.min(previousEndMillis, endMillis))
                : new Credential(name, nextVersion, secret, text, endMillis);
    }

    long heapBytes() {
        return OVERHEAD_BYTES + (long) name.length() + text.length() + previous.length();
    }

    @Override
    public String toString() {
        return name;
    }
}
