package io.ringtail.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringtail.server.config.LocalPaths;
import io.ringtail.server.migration.Export;
import io.ringtail.server.migration.ExportTarget;
import io.ringtail.server.migration.FileImport;
import io.ringtail.server.migration.Importer;
import io.ringtail.server.migration.LiveImport;
import io.ringtail.server.migration.Progress;
import io.ringtail.server.migration.UserImport;
import io.ringtail.server.remote.ClientTls;
import io.ringtail.server.remote.Endpoint;
import io.ringtail.server.remote.RemoteServer;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ringtail import} and {@code ringtail export}. */
final class MigrationTools {
    private static final int SOMETHING_LEFT_OUT = 3;

    private MigrationTools() {}

    @Command(
            name = "import",
            description = "Copies the data of Redis or Valkey into a running Ringtail.",
            footer = "Exits with 3 if something was left out.")
    static final class ImportTool extends Tool {
        @Parameters(
                paramLabel = "SOURCE",
                description = "an RDB file, an append-only file or its directory, or a server to follow until Ctrl-C:"
                        + " redis://[[USER]:PASSWORD@]HOST[:PORT], with TLS rediss://. The password may be in"
                        + " RINGTAIL_SOURCE_AUTH")
        String source = "";

        @Mixin
        ConnectionOptions destination = new ConnectionOptions();

        @Option(names = "--once", description = "end after the snapshot and the writes that came meanwhile")
        boolean once;

        @Option(names = "--only-indexes", description = "copy only the search indexes of a running Redis or Ringtail")
        boolean copiesOnlyIndexes;

        @Option(names = "--allow-flush", description = "let FLUSHALL of the source delete keys that were here before")
        boolean mayFlush;

        @Option(
                names = "--users",
                paramLabel = "new|all|none",
                description = "which users of a running server to copy. Default: new, those that Ringtail lacks;"
                        + " all also replaces the others, and so the default user and its password")
        UserImport.Choice users = UserImport.Choice.NEW;

        @Option(names = "--spool-dir", paramLabel = "DIR", description = "where data wait; default: ${DEFAULT-VALUE}")
        Path spoolDirectory = Path.of(System.getProperty("java.io.tmpdir"));

        @Option(names = "--source-cacert", paramLabel = "FILE", description = "as --cacert, for the source")
        @Nullable Path authorities;

        @Option(names = "--source-cert", paramLabel = "FILE", description = "as --cert")
        @Nullable Path certificate;

        @Option(names = "--source-key", paramLabel = "FILE", description = "as --key")
        @Nullable Path key;

        @Option(names = "--source-key-pass", paramLabel = "TEXT", description = "default: RINGTAIL_SOURCE_KEY_PASS")
        @Nullable String keyPassword;

        @Option(names = "--source-sni", paramLabel = "NAME", description = "as --sni")
        @Nullable String serverName;

        @Option(names = "--source-insecure", description = "as --insecure")
        boolean isInsecure;

        @Override
        int run() throws IOException {
            Endpoint running = source.matches("(?is)(redis|valkey)s?://.*") ? sourceEndpoint() : null;
            if (copiesOnlyIndexes && running == null) {
                throw new IOException("--only-indexes needs a running server as its source");
            }
            Path file = running == null ? sourceFile() : Path.of("");
            Progress progress = new Progress(System.out);
            try (RemoteServer server = RemoteServer.connect(destination.endpoint());
                    Importer importer = new Importer(server, mayFlush, progress)) {
                if (running == null) {
                    FileImport.run(file, importer, catchStop());
                } else if (copiesOnlyIndexes) {
                    importer.copyIndexes(running);
                } else {
                    UserImport copied = new UserImport(running, users, importer);
                    copied.begin();
                    new LiveImport(running, importer, catchStop()).run(spoolDirectory, !once);
                    // This comes first, because the tool's own user may lose its rights.
                    importer.close();
                    copied.finish();
                }
            }
            return progress.finish() ? 0 : SOMETHING_LEFT_OUT;
        }

        private Path sourceFile() throws IOException {
            try {
                return LocalPaths.parseOrFind(source);
            } catch (IllegalArgumentException e) {
                throw new IOException("a source is redis://HOST[:PORT] or a file; " + e.getMessage(), e);
            }
        }

        private Endpoint sourceEndpoint() throws IOException {
            Matcher url = Pattern.compile("(?:redis|valkey)(?<tls>s)?://(?:(?:(?<user>[^:]+)?:)?(?<password>.+)?@)?"
                    + "(?<host>[\\w.-]+|\\[[\\w:.]+])(?::(?<port>\\d{1,5}))?(?:/0?)?").matcher(source);
            if (!url.matches()) {
                throw new IOException("a source is written redis://[[USER]:PASSWORD@]HOST[:PORT], without a database");
            }
            ClientTls files = new ClientTls(
                    Stream.ofNullable(authorities).toList(),
                    certificate,
                    key,
                    ConnectionOptions.keyPassword(key, keyPassword, "--source-key-pass", "RINGTAIL_SOURCE_KEY_PASS"),
                    serverName,
                    ConnectionOptions.check(isInsecure));
            String password = url.group("password");
            return new Endpoint(
                    url.group("host"),
                    url.group("port") == null ? Endpoint.USUAL_PORT : Integer.parseInt(url.group("port")),
                    url.group("user") == null ? null : decoded(url.group("user")),
                    password == null ? System.getenv("RINGTAIL_SOURCE_AUTH") : decoded(password),
                    url.group("tls") != null || !files.equals(ClientTls.USUAL) ? files : null,
                    destination.endpoint().timeoutMillis());
        }

        private static String decoded(String text) {
            return URLDecoder.decode(text.replace("+", "%2B"), UTF_8);
        }
    }

    @Command(
            name = "export",
            description = "Writes the data of a running Ringtail to an RDB file for Redis or Valkey.",
            footer = "Exits with 3 if something was left out.")
    static final class ExportTool extends Tool {
        @Parameters(paramLabel = "FILE", description = "such as dump.rdb; it is replaced")
        String file = "";

        @Mixin
        ConnectionOptions source = new ConnectionOptions();

        @Option(
                names = "--target",
                paramLabel = "SERVER",
                description = "that will load the file, such as redis-7.2, redis-8.8, valkey-9.1 or ringtail")
        @Nullable String target;

        @Option(
                names = "--drop-field-expiry",
                description = "write fields of hashes without their expiry, for Redis before 7.4 and Valkey 8")
        boolean dropsFieldEnds;

        @Override
        int run() throws IOException {
            Progress progress = new Progress(System.out);
            Path path = LocalPaths.parse(file);
            ExportTarget reader = target == null ? ExportTarget.UNKNOWN : ExportTarget.parse(target);
            try (RemoteServer server = RemoteServer.connect(source.endpoint())) {
                Export.run(server, path, dropsFieldEnds ? reader.withoutFieldExpiry() : reader, progress);
            }
            return progress.finish() ? 0 : SOMETHING_LEFT_OUT;
        }
    }
}
