package io.ringtail.server.tls;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Chooses protocols and cipher suites by settings in OpenSSL's notation. All suites have forward secrecy and
 * authenticated encryption. A choice that leaves nothing is an {@link IllegalArgumentException}. Pure.
 */
final class Ciphers {
    static final List<String> OF_TLS_13 =
            List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

    private static final List<String> PROTOCOLS = List.of("TLSv1.2", "TLSv1.3");

    /** @param words that select it in a cipher list */
    private record Suite(String standardName, String name, List<String> words) {}

    private static final List<Suite> OF_TLS_12 = Stream.of("ECDSA", "RSA")
            .flatMap(key -> Stream.of(
                    suite(key, "AES_128_GCM_SHA256", "AES128-GCM-SHA256", "AES AES128 AESGCM"),
                    suite(key, "AES_256_GCM_SHA384", "AES256-GCM-SHA384", "AES AES256 AESGCM"),
                    suite(key, "CHACHA20_POLY1305_SHA256", "CHACHA20-POLY1305", "CHACHA20")))
            .toList();

    private Ciphers() {}

    private static Suite suite(String key, String standardCipher, String cipher, String more) {
        String name = "ECDHE-" + key + "-" + cipher;
        // To OpenSSL, RSA alone is the key exchange.
        String ofKey = key.equals("RSA") ? "aRSA" : "aECDSA ECDSA";
        return new Suite("TLS_ECDHE_" + key + "_WITH_" + standardCipher, name,
                words("ALL DEFAULT HIGH TLSv1.2 ECDH ECDHE EECDH kECDHE kEECDH " + name + " " + ofKey + " " + more));
    }

    private static List<String> words(String text) {
        return List.of(text.strip().split("[:, ]+", -1));
    }

    static List<String> protocols(String setting) {
        if (setting.isBlank()) {
            return PROTOCOLS;
        }
        List<String> named = words(setting.toLowerCase(Locale.ROOT));
        if (!named.stream().allMatch(word -> word.matches("tlsv1(\\.[123])?"))) {
            throw new IllegalArgumentException("tls-protocols takes " + String.join(" ", PROTOCOLS));
        }
        return some("tls-protocols", PROTOCOLS,
                PROTOCOLS.stream().filter(name -> named.contains(name.toLowerCase(Locale.ROOT))).toList());
    }

    static List<String> ofTls13(String setting) {
        return setting.isBlank() ? OF_TLS_13
                : some("tls-ciphersuites", OF_TLS_13, words(setting).stream().filter(OF_TLS_13::contains).toList());
    }

    /** As in OpenSSL, a word that is not known selects nothing. */
    static List<String> ofTls12(String setting) {
        Set<Suite> chosen = new LinkedHashSet<>();
        Set<Suite> banned = new HashSet<>();
        for (String word : words(setting.isBlank() ? "DEFAULT" : setting)) {
            List<String> wanted = List.of(word.replaceAll("^[-+!]|@.*", "").split("\\+", -1));
            for (Suite suite : OF_TLS_12.stream().filter(each -> each.words.containsAll(wanted)).toList()) {
                if (word.startsWith("!")) {
                    banned.add(suite);
                } else if (word.startsWith("-")) {
                    chosen.remove(suite);
                } else if (!word.startsWith("+") || chosen.remove(suite)) {
                    chosen.add(suite);
                }
            }
        }
        chosen.removeAll(banned);
        return some("tls-ciphers", OF_TLS_12.stream().map(Suite::name).toList(),
                chosen.stream().map(Suite::standardName).toList());
    }

    private static List<String> some(String setting, List<String> offered, List<String> chosen) {
        if (chosen.isEmpty()) {
            throw new IllegalArgumentException(setting + " leaves none of " + String.join(" ", offered));
        }
        return chosen;
    }
}
