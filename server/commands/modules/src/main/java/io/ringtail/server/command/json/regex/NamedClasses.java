package io.ringtail.server.command.json.regex;

import java.lang.Character.UnicodeScript;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** The classes of characters that have names, as Unicode's report 18 defines them, from the JDK's data. Immutable. */
final class NamedClasses {
    /** The names of each general category, at the index that {@link Character#getType} gives it. */
    private static final String[] CATEGORIES = """
        cn unassigned, lu uppercaseletter, ll lowercaseletter, lt titlecaseletter, lm modifierletter,
        lo otherletter, mn nonspacingmark, me enclosingmark, mc spacingmark, nd decimalnumber digit,
        nl letternumber, no othernumber, zs spaceseparator, zl lineseparator, zp paragraphseparator,
        cc control cntrl, cf format, -, co privateuse, cs surrogate, pd dashpunctuation, ps openpunctuation,
        pe closepunctuation, pc connectorpunctuation, po otherpunctuation, sm mathsymbol, sc currencysymbol,
        sk modifiersymbol, so othersymbol, pi initialpunctuation, pf finalpunctuation\
        """.split(",\\s");

    /** Each has the categories that begin with its first name. */
    private static final String[] CATEGORY_GROUPS = {
        "l letter", "m mark combiningmark", "n number", "p punctuation punct", "s symbol", "z separator", "c other"
    };

    private static final int WORD_CATEGORIES = categories("m") | categories("nd") | categories("pc");
    private static final int SPACE_CATEGORIES = categories("z");
    private static final int ZERO_WIDTH_NON_JOINER = 0x200C;
    private static final int ZERO_WIDTH_JOINER = 0x200D;
    private static final int NEXT_LINE = 0x85;

    private static final Map<String, IntPredicate> BY_CATEGORY = new HashMap<>();
    private static final Map<String, IntPredicate> BY_SCRIPT = new HashMap<>();
    private static final Map<String, IntPredicate> BY_PROPERTY = new HashMap<>();

    static {
        for (String names : CATEGORIES) {
            addCategory(names, categories(names.split(" ", 2)[0]));
        }
        for (String names : CATEGORY_GROUPS) {
            addCategory(names, categories(names.substring(0, 1)));
        }
        addCategory("lc casedletter", categories("lu") | categories("ll") | categories("lt"));
        addCategory("any", -1);
        addCategory("assigned", ~categories("cn"));
        add(BY_CATEGORY, "ascii", each -> each < 0x80);
        for (UnicodeScript script : UnicodeScript.values()) {
            BY_SCRIPT.put(normalized(script.name()), each -> UnicodeScript.of(each) == script);
        }
        add(BY_PROPERTY, "alphabetic alpha", Character::isAlphabetic);
        add(BY_PROPERTY, "lowercase lower", Character::isLowerCase);
        add(BY_PROPERTY, "uppercase upper", Character::isUpperCase);
        add(
                BY_PROPERTY,
                "cased",
                each -> Character.isLowerCase(each) || Character.isUpperCase(each) || Character.isTitleCase(each));
        add(BY_PROPERTY, "whitespace wspace space", NamedClasses::isSpace);
        add(BY_PROPERTY, "ideographic ideo", Character::isIdeographic);
        add(BY_PROPERTY, "asciihexdigit ahex", ranges("09AFaf"));
        add(BY_PROPERTY, "hexdigit hex", ranges("09AFaf０９ＡＦａｆ"));
        add(BY_PROPERTY, "emoji", Character::isEmoji);
        add(BY_PROPERTY, "emojipresentation epres", Character::isEmojiPresentation);
        add(BY_PROPERTY, "emojimodifier emod", Character::isEmojiModifier);
        add(BY_PROPERTY, "emojimodifierbase ebase", Character::isEmojiModifierBase);
        add(BY_PROPERTY, "emojicomponent ecomp", Character::isEmojiComponent);
        add(BY_PROPERTY, "extendedpictographic extpict", Character::isExtendedPictographic);
    }

    private NamedClasses() {}

    /** A bit for each category whose short name begins so. */
    private static int categories(String prefix) {
        int bits = 0;
        for (int type = 0; type < CATEGORIES.length; type++) {
            bits |= CATEGORIES[type].startsWith(prefix) ? 1 << type : 0;
        }
        return bits;
    }

    private static boolean isIn(int categories, int character) {
        return (categories >>> Character.getType(character) & 1) != 0;
    }

    private static void addCategory(String names, int categories) {
        add(BY_CATEGORY, names, each -> isIn(categories, each));
    }

    private static void add(Map<String, IntPredicate> table, String names, IntPredicate members) {
        for (String name : names.split(" ", -1)) {
            table.put(name, members);
        }
    }

    private static boolean isSpace(int character) {
        return (character >= '\t' && character <= '\r') || character == NEXT_LINE || isIn(SPACE_CATEGORIES, character);
    }

    private static boolean isWord(int character) {
        return Character.isAlphabetic(character)
                || isIn(WORD_CATEGORIES, character)
                || character == ZERO_WIDTH_NON_JOINER
                || character == ZERO_WIDTH_JOINER;
    }

    /** @param letter {@code d}, {@code s} or {@code w} */
    static IntPredicate perl(int letter, boolean isUnicode) {
        IntPredicate members =
                letter == 'd' ? Character::isDigit : letter == 's' ? NamedClasses::isSpace : NamedClasses::isWord;
        return isUnicode ? members : each -> each < 0x80 && members.test(each);
    }

    /** The class {@code [:name:]}, which has only ASCII; null if there is none. */
    static @Nullable IntPredicate posix(String name) {
        return switch (name) {
            case "alnum" -> ranges("09AZaz");
            case "alpha" -> ranges("AZaz");
            case "ascii" -> ranges("\0\177");
            case "blank" -> ranges("\t\t  ");
            case "cntrl" -> ranges("\0\37\177\177");
            case "digit" -> ranges("09");
            case "graph" -> ranges("!~");
            case "lower" -> ranges("az");
            case "print" -> ranges(" ~");
            case "punct" -> ranges("!/:@[`{~");
            case "space" -> ranges("\t\r  ");
            case "upper" -> ranges("AZ");
            case "word" -> ranges("09AZ__az");
            case "xdigit" -> ranges("09AFaf");
            default -> null;
        };
    }

    /** @param ends the first and the last character of each range */
    private static IntPredicate ranges(String ends) {
        return character -> {
            for (int i = 0; i < ends.length(); i += 2) {
                if (character >= ends.charAt(i) && character <= ends.charAt(i + 1)) {
                    return true;
                }
            }
            return false;
        };
    }

    /**
     * The class {@code \p{name}} or {@code \p{property=value}}. Unicode has more properties than the JDK. So an unknown
     * name is unsupported and not invalid: an invalid pattern would silently match nothing.
     */
    static IntPredicate unicode(String query) {
        String[] sides = normalized(query).split("[=:]", 2);
        IntPredicate members = sides.length == 1
                ? ofAnyKind(sides[0])
                : switch (sides[0]) {
                    case "gc", "generalcategory" -> BY_CATEGORY.get(sides[1]);
                    case "sc", "script" -> script(sides[1]);
                    default -> null;
                };
        if (members == null && sides.length == 1 && sides[0].startsWith("is")) {
            members = ofAnyKind(sides[0].substring(2));
        }
        if (members == null) {
            throw new RegexException.Unsupported(
                    "has a name in \\p that is no general category, script or known property");
        }
        return members;
    }

    private static @Nullable IntPredicate ofAnyKind(String name) {
        IntPredicate members = BY_CATEGORY.getOrDefault(name, BY_PROPERTY.get(name));
        return members != null ? members : script(name);
    }

    private static @Nullable IntPredicate script(String name) {
        if (BY_SCRIPT.containsKey(name)) {
            return BY_SCRIPT.get(name);
        }
        try {
            // The JDK also knows the codes of four letters.
            return BY_SCRIPT.get(normalized(UnicodeScript.forName(name).name()));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private static String normalized(String name) {
        return name.toLowerCase(Locale.ROOT).replace(" ", "").replace("_", "").replace("-", "");
    }
}
