package io.ringtail.server.migration;

import static io.ringtail.server.remote.RemoteServer.request;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.command.dump.RdbFile;
import io.ringtail.server.command.migrate.Words;
import io.ringtail.server.remote.Endpoint;
import io.ringtail.server.remote.RemoteServer;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Brings search indexes and their aliases over. It asks a running server for them, and repeats the commands that change
 * them. The server is asked later than its snapshot was made, so a logged change may be there already, and then counts
 * as done. Confined to one thread.
 */
record IndexImport(Destination destination, Progress progress) {
    /** Redis logs these commands under internal names too, such as {@code FT._CREATEIFNX}. */
    private static final Pattern CHANGE =
            Pattern.compile("_?FT\\._?(CREATE|ALTER|DROP|DROPINDEX|ALIASADD|ALIASUPDATE|ALIASDEL)(IFN?X)?");

    private static final Pattern DONE_ALREADY = Pattern.compile("Duplicate field.*|Alias does not exist");

    /** The indexes of the selected database. A server without search has none. */
    static List<byte[]> names(Answerer server, Progress progress) throws IOException {
        Reply reply = server.ask("FT._LIST");
        if (reply instanceof Reply.Failure failure) {
            if (!failure.text().startsWith("ERR unknown command")) {
                progress.leaveOutAnyIndexes("FT._LIST was answered " + failure.text());
            }
            return List.of();
        }
        List<byte[]> names = new ArrayList<>();
        for (Reply name : Replies.list(reply)) {
            names.add(IndexDescription.bytes(name));
        }
        return names;
    }

    static String label(long database, byte[] name) {
        return "the index " + RdbFile.printable(name) + " in database " + database;
    }

    void copyAll(Endpoint source) throws IOException {
        try (RemoteServer connection = RemoteServer.connect(source)) {
            Answerer server = Answerer.of(connection);
            copyDatabase(server, 0);
            // Redis has indexes only in database 0.
            boolean isRingtail = Replies.text(connection.call("INFO", "server")).contains("ringtail_version:");
            for (int database = 1; isRingtail && Destination.select(server, database); database++) {
                copyDatabase(server, database);
            }
        }
    }

    private void copyDatabase(Answerer server, int database) throws IOException {
        for (byte[] name : names(server, progress)) {
            Reply info = server.ask("FT.INFO", name);
            List<byte[]> create;
            try {
                create = IndexDescription.toCreate(name, info);
            } catch (IOException e) {
                progress.leaveOut(label(database, name), String.valueOf(e.getMessage()));
                continue;
            }
            if (send(database, create)) {
                progress.say("copied: " + label(database, name));
            }
            copyAliases(server, database, name);
        }
    }

    private void copyAliases(Answerer server, int database, byte[] name) throws IOException {
        if (!(server.ask("FT.ALIASLIST", name) instanceof Reply.Array aliases)) {
            progress.leaveOutAnyAliases();
            return;
        }
        for (Reply alias : aliases.elements()) {
            var _ = send(database, request("FT.ALIASUPDATE", IndexDescription.bytes(alias), name));
        }
    }

    /** The usual name of a logged command that changes an index or an alias; empty for any other command. */
    static String changeOf(String loggedName) {
        Matcher change = CHANGE.matcher(loggedName);
        return change.matches() ? "FT." + change.group(1) : "";
    }

    /** Redis logs the keys that a drop deletes by themselves, and marks the drop with {@code _FORCEKEEPDOCS}. */
    static boolean deletesKeys(String change, List<byte[]> words) {
        return switch (change) {
            case "FT.DROPINDEX" -> Words.find(words, 2, "DD") >= 0;
            case "FT.DROP" -> Words.find(words, 2, "KEEPDOCS") < 0 && Words.find(words, 2, "_FORCEKEEPDOCS") < 0;
            default -> false;
        };
    }

    /** Each change is sent in a form that may run twice. */
    void replay(long database, String change, List<byte[]> words) throws IOException {
        byte[] name = Words.at(words, 1);
        List<byte[]> request = switch (change) {
            case "FT.DROP", "FT.DROPINDEX" ->
                deletesKeys(change, words) ? request("FT.DROPINDEX", name, "DD") : request("FT.DROPINDEX", name);
            case "FT.ALIASADD" -> request("FT.ALIASUPDATE", name, Words.at(words, 2));
            default ->
                Stream.concat(Stream.of(Words.bytes(change)), words.stream().skip(1))
                        .toList();
        };
        var _ = send(database, request);
    }

    /** Returns whether the request has changed something. A refusal is reported. */
    private boolean send(long database, List<byte[]> request) throws IOException {
        if (!(destination.ask(database, List.of(request)).getFirst() instanceof Reply.Failure failure)) {
            return true;
        }
        String command = Words.upperCase(request, 0);
        String subject = command.startsWith("FT.ALIAS")
                ? "the alias " + RdbFile.printable(request.get(1))
                : label(database, request.get(1));
        boolean isDroppedAlready = failure.text().equals("Unknown Index name") && !deletesKeys(command, request);
        if (failure.text().equals("Index already exists")) {
            progress.say("note: Ringtail has " + subject + " already, and keeps its definition");
        } else if (!isDroppedAlready && !DONE_ALREADY.matcher(failure.text()).matches()) {
            progress.leaveOut(subject, command + " was answered " + failure.text());
        }
        return false;
    }
}
