package io.ringtail.server.command.json;

/** The options {@code INDENT}, {@code NEWLINE} and {@code SPACE} of {@code JSON.GET}. Nobody changes the arrays. */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Indentation(byte[] indent, byte[] newline, byte[] space) {
    static final Indentation NONE = new Indentation(new byte[0], new byte[0], new byte[0]);

    /** Lays out canonical text. Returns the text itself if all options are empty. */
    TextBuffer apply(TextBuffer canonical, Budget budget) {
        if (indent.length == 0 && newline.length == 0 && space.length == 0) {
            return canonical;
        }
        byte[] text = canonical.array();
        TextBuffer out = new TextBuffer(budget, canonical.size());
        int depth = 0;
        for (int at = 0, end; at < canonical.size(); at = end) {
            end = tokenEnd(text, at);
            if (text[at] == '}' || text[at] == ']') {
                breakLine(--depth, out, budget);
            }
            out.add(text, at, end);
            if (text[at] == ':') {
                budget.spendOnText(space.length);
                out.add(space);
            } else if (text[at] == ',') {
                breakLine(depth, out, budget);
            } else if (opens(text[at]) && end == at + 1) {
                breakLine(++depth, out, budget);
            }
        }
        return out;
    }

    /** A string is one token, and so is an empty container. */
    private static int tokenEnd(byte[] text, int at) {
        if (text[at] == '"') {
            return JsonText.stringEnd(text, at);
        }
        return opens(text[at]) && (text[at + 1] == '}' || text[at + 1] == ']') ? at + 2 : at + 1;
    }

    private static boolean opens(byte character) {
        return character == '{' || character == '[';
    }

    private void breakLine(int depth, TextBuffer out, Budget budget) {
        budget.spendOnText(newline.length + (long) depth * indent.length);
        out.add(newline);
        for (int i = 0; i < depth && indent.length > 0; i++) {
            out.add(indent);
        }
    }
}
