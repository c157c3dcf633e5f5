package io.ringtail.server.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
        // Each host once, in the form in which it came first.
        Map<String, String> byHost = new LinkedHashMap<>();
        for (String word : words) {
            String mark = word.startsWith("-") ? "-" : "";
            String given = word.substring(mark.length());
            String host = ALL_OF_IPV6.contains(given) ? "::" : given;
            byHost.putIfAbsent(host, mark + host);
        }
        boolean hasAllOfIpv4 = byHost.containsKey(ALL_OF_IPV4);
        if (byHost.containsKey(ALL) || (hasAllOfIpv4 && byHost.containsKey("::"))) {
            return List.of(ALL);
        }
        if (hasAllOfIpv4) {
            byHost.keySet().removeIf(host -> !host.equals(ALL_OF_IPV4) && host.matches("[0-9]+(\\.[0-9]+){3}"));
        }
        return List.copyOf(byHost.values());
    }
}
