package io.ringtail.server.security;

import io.ringtail.server.command.CommandException;
import io.ringtail.server.config.ByteText;
import io.ringtail.server.session.Topic;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds a rule that follows a no-break space or another invisible character. A person reads two words there. The server
 * would take the rule for the end of a pattern, a name or a password, and so lose a denial. Elsewhere in a word such
 * characters are allowed, since keys and passwords may have any bytes. Pure.
 */
final class HiddenRules {
    /** The last two are the bytes of a line end and a no-break space in Latin-1, as {@link ByteText} has them. */
    private static final String INVISIBLE =
            "[\\p{Z}\\p{Cc}\\p{Cf}\\u034f\\u115f\\u1160\\u2800\\u3164\\uffa0\\x{dc85}\\x{dca0}]";

    private static final String RULE = "[-+\\p{Pd}\\u2212][@a-z_]|[~&(<>]|%[rw]{1,2}~|[#!]\\p{XDigit}{64}"
            + "|(db|maxclients|maxrate)=|(on|off|user|no(pass|commands)|clearselectors"
            + "|(all|reset)(keys|channels|commands|dbs|pass)|reset)($|\\)|" + INVISIBLE + ")";

    private static final Pattern HIDING = Pattern.compile("(?i)(?! )" + INVISIBLE + "(?=" + RULE + ")");

    private HiddenRules() {}

    /**
     * @param word with one character for each byte
     * @throws CommandException if the word hides a rule
     */
    static void check(String word) {
        Matcher found = HIDING.matcher(ByteText.of(Topic.bytes(word)));
        if (found.find()) {
            int character = found.group().codePointAt(0);
            throw new CommandException(String.format(
                    Locale.ROOT,
                    "ERR a rule follows the character U+%04X, which does not separate rules; type a plain space",
                    Character.getType(character) == Character.SURROGATE ? character & 0xff : character));
        }
    }
}
