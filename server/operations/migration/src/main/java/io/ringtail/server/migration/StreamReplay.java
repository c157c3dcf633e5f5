package io.ringtail.server.migration;

import static io.ringtail.server.remote.RemoteServer.request;

import io.ringtail.server.collection.MessageDigests;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.migrate.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Turns {@code XADD} and {@code XTRIM}, as Redis logs them, into commands that a client may send. Redis logs a trim as
 * exact and leaves its {@code LIMIT} in, and it logs {@code IDMP} with the id of the new entry. Made for one command.
 */
final class StreamReplay {
    private final List<byte[]> words;
    private final byte[] key;
    private final List<byte[]> options = new ArrayList<>();
    private final List<byte[]> trim = new ArrayList<>();

    /** The producer, and the name of the message unless that is automatic. */
    private List<byte[]> message = List.of();

    private String references = "KEEPREF";

    /** The first word behind the options. */
    private int end = 2;

    /** @throws CommandException if the command is malformed */
    StreamReplay(List<byte[]> words) {
        this.words = words;
        this.key = Words.at(words, 1);
        for (int taken = 1; taken > 0 && end < words.size(); end += taken) {
            taken = readOption();
        }
        if (!trim.isEmpty() && !references.equals("KEEPREF")) {
            trim.addAll(request(references));
        }
    }

    /** Returns how many words the option has; 0 if there is none. */
    private int readOption() {
        String option = Words.upperCase(words, end);
        switch (option) {
            case "NOMKSTREAM" -> options.add(words.get(end));
            case "KEEPREF", "DELREF", "ACKED" -> references = option;
            case "MAXLEN", "MINID" -> {
                int threshold = Set.of("=", "~").contains(Words.upperCase(words, end + 1)) ? 2 : 1;
                trim.addAll(request(option, Words.at(words, end + threshold)));
                return threshold + 1;
            }
            case "LIMIT" -> {
                return 2;
            }
            case "IDMP", "IDMPAUTO" -> {
                byte[] producer = Words.at(words, end + 1);
                message = option.equals("IDMP") ? List.of(producer, Words.at(words, end + 2)) : List.of(producer);
                return message.size() + 1;
            }
            default -> {
                return 0;
            }
        }
        return 1;
    }

    boolean trimsAcknowledged() {
        return !trim.isEmpty() && references.equals("ACKED");
    }

    List<List<byte[]>> commands() {
        List<byte[]> rest = words.subList(Math.min(end, words.size()), words.size());
        if (message.isEmpty()) {
            return List.of(command(words.getFirst(), options, trim, rest));
        }
        // A star is left of a repetition, which did nothing.
        if (Words.text(Words.at(rest, 0)).endsWith("*")) {
            return List.of();
        }
        byte[] name = message.size() == 2 ? message.getLast() : MessageDigests.of(rest.subList(1, rest.size()));
        // The trim comes last, because it may remove the new entry.
        List<List<byte[]>> commands = new ArrayList<>();
        commands.add(command(words.getFirst(), options, List.of(), rest));
        commands.add(request("XIDMPRECORD", key, message.getFirst(), name, rest.getFirst()));
        if (!trim.isEmpty()) {
            commands.add(command("XTRIM", List.of(), trim, List.of()));
        }
        return commands;
    }

    private List<byte[]> command(Object name, List<byte[]> first, List<byte[]> second, List<byte[]> third) {
        List<byte[]> all = request(name, key);
        List.of(first, second, third).forEach(all::addAll);
        return all;
    }
}
