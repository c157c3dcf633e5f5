package io.ringtail.server.security;

/**
 * How much of each node a user may take. 0 stands for no limit. Immutable.
 *
 * @param clientsMax the rule {@code maxclients}: connections that are logged in
 * @param commandsPerSecondMax the rule {@code maxrate}, for all of these connections together
 */
public record UserLimits(int clientsMax, int commandsPerSecondMax) {
    static final UserLimits NONE = new UserLimits(0, 0);

    private static final String CLIENTS = "maxclients=";
    private static final String RATE = "maxrate=";

    /** Whether a rule in lower case sets a limit. */
    static boolean isRule(String rule) {
        return rule.startsWith(CLIENTS) || rule.startsWith(RATE);
    }

    /** @throws IllegalArgumentException if the rule has no valid number */
    UserLimits with(String rule) {
        String digits = rule.substring(rule.indexOf('=') + 1);
        if (!digits.matches("[0-9]{1,9}")) {
            throw new IllegalArgumentException("The limit must be a number from 0 to 999999999");
        }
        int limit = Integer.parseInt(digits);
        return rule.startsWith(CLIENTS)
                ? new UserLimits(limit, commandsPerSecondMax)
                : new UserLimits(clientsMax, limit);
    }

    public boolean isAnySet() {
        return !equals(NONE);
    }

    /** The rules, each behind a blank. A limit that is not set is left out, because older nodes cannot read it. */
    String text() {
        return (clientsMax == 0 ? "" : " " + CLIENTS + clientsMax)
                + (commandsPerSecondMax == 0 ? "" : " " + RATE + commandsPerSecondMax);
    }
}
