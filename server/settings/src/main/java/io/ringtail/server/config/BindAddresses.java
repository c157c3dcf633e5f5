package io.ringtail.server.config;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The addresses of {@code bind}, without those that others include: no system lets a program listen twice at one
 * address, and Redis' own default is {@code * -::*}. Pure.
 */
final class BindAddresses {
    private static final Set<String> ALL_OF_IPV6 = Set.of("::", "::0", "::*");
    private static final String ALL_OF_IPV4 = "0.0.0.0";
    private static final String ALL = "*";

    private BindAddresses() {}

    /** @param words as an operator gives them; one that begins with a hyphen is of an address that may be missing */
    static List<String> of(List<String> words) {
        Set<String> hosts = new LinkedHashSet<>();
        for (String word : words) {
            String host = host(word);
            hosts.add(ALL_OF_IPV6.contains(host) ? "::" : host);
        }
        if (hosts.contains(ALL) || (hosts.contains(ALL_OF_IPV4) && hosts.contains("::"))) {
            return List.of(ALL);
        }
        boolean hasAllOfIpv4 = hosts.contains(ALL_OF_IPV4);
        List<String> needed = new ArrayList<>();
        for (String word : words) {
            String host = host(word);
            boolean isIncluded = hasAllOfIpv4 && !host.equals(ALL_OF_IPV4) && host.matches("[0-9]+(\\.[0-9]+){3}");
            // Each host once, in the form in which it came first.
            if (!isIncluded && hosts.remove(ALL_OF_IPV6.contains(host) ? "::" : host)) {
                needed.add(ALL_OF_IPV6.contains(host) ? word.substring(0, word.length() - host.length()) + "::" : word);
            }
        }
        return needed;
    }

    private static String host(String word) {
        return word.startsWith("-") ? word.substring(1) : word;
    }
}
