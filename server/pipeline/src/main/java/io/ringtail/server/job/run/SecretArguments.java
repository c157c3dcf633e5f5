package io.ringtail.server.job.run;

import io.ringtail.protocol.Request;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.Locale;
import java.util.Set;

/**
 * Finds the arguments of a request that are passwords or the like. Whatever shows requests to others than their client
 * ({@code MONITOR}, {@code SLOWLOG}) or puts them into an error, which clients write to their logs, shows
 * {@link #SHOWN} in their place.
 *
 * <p>Commands of Redis that are unknown here are looked at, too: a client may send them all the same. Pure.
 */
final class SecretArguments {
    /** What is shown of a secret. */
    static final String SHOWN = "(redacted)";

    /** Settings, Redis' own among them, whose values are secrets. */
    private static final Set<String> SETTINGS = Set.of(
            "requirepass", "cluster-secret", "masterauth", "masteruser", "tls-key-file-pass", "tls-client-key-file-pass");

    private SecretArguments() {}

    /** The indexes of the arguments that are secrets. */
    static BitSet of(Request request) {
        BitSet secrets = new BitSet();
        find(request, 0, secrets);
        return secrets;
    }

    /** Looks through the command whose name is argument {@code name}. */
    private static void find(Request request, int name, BitSet secrets) {
        int count = request.count();
        int first = name + 1;
        if (first >= count) {
            return;
        }
        switch (word(request, name)) {
            case "auth" -> secrets.set(first, count);
            case "hello" -> behindAuth(request, first + 1, 2, secrets);
            case "migrate" -> behindAuth(request, name + 6, 1, secrets);
            case "config" -> {
                if (word(request, first).equals("set")) {
                    for (int i = first + 1; i + 1 < count; i += 2) {
                        secrets.set(i + 1, i + 2, SETTINGS.contains(word(request, i)));
                    }
                }
            }
            case "acl", "sentinel" -> {
                if (word(request, first).startsWith("set")) {
                    secrets.set(first + 1, count);
                } else if (name == 0 && word(request, first).equals("dryrun")) {
                    find(request, first + 2, secrets);
                }
            }
            // These name a command.
            case "rt.trace" -> find(request, first, secrets);
            case "command" -> {
                if (word(request, first).startsWith("getkeys")) {
                    find(request, first + 1, secrets);
                }
            }
            default -> {}
        }
    }

    /** Hides what stands behind the option {@code AUTH}: so many words; and two behind {@code AUTH2}. */
    private static void behindAuth(Request request, int from, int words, BitSet secrets) {
        for (int i = from; i < request.count() && !word(request, i).equals("keys"); i++) {
            String option = word(request, i);
            int hidden = option.equals("auth") ? words : option.equals("auth2") ? 2 : 0;
            secrets.set(i + 1, Math.max(i + 1, Math.min(request.count(), i + 1 + hidden)));
            i += hidden;
        }
    }

    private static String word(Request request, int index) {
        // No word that is looked for is as long.
        int size = Math.min(request.size(index), 32);
        return new String(request.array(), request.offset(index), size, StandardCharsets.ISO_8859_1).toLowerCase(Locale.ROOT);
    }
}
