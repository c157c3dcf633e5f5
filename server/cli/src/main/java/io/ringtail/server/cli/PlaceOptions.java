package io.ringtail.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringtail.server.backup.BackupBucket;
import io.ringtail.server.backup.BackupDirectory;
import io.ringtail.server.backup.BackupKey;
import io.ringtail.server.backup.BackupPlace;
import io.ringtail.server.backup.S3Bucket;
import io.ringtail.server.backup.S3Location;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The words of {@code ringtail backup} and {@code ringtail restore} that say where the backups are. */
final class PlaceOptions {
    private static final String KEY_VARIABLE = "RINGTAIL_BACKUP_KEY";
    private static final int KEY_BYTES_MAX = 64 << 10;

    @Parameters(paramLabel = "PLACE", description = "of all backups of one cluster: a directory, or s3://BUCKET/PREFIX")
    String text = "";

    @Option(
            names = "--encryption-key-file",
            paramLabel = "FILE",
            description = "for S3: a random text of 32 characters or more; default: the text in " + KEY_VARIABLE)
    @Nullable
    Path keyFile;

    @Option(
            names = "--endpoint",
            paramLabel = "URL",
            description = "of an S3 server other than AWS; default: AWS_ENDPOINT_URL_S3, AWS_ENDPOINT_URL")
    @Nullable
    String endpoint;

    /** @param localPath makes a path of a text that names no bucket */
    BackupPlace open(Function<String, Path> localPath, int timeoutSeconds) throws IOException {
        Duration timeout = Duration.ofSeconds(Math.clamp(timeoutSeconds, 1, Integer.MAX_VALUE / 1000));
        if (S3Location.isMeant(text)) {
            S3Location location = S3Location.parse(text);
            BackupKey key = key();
            return new BackupBucket(new S3Bucket(location, endpoint(), timeout), key);
        }
        Path path = localPath.apply(text);
        if (keyFile != null || endpoint != null) {
            throw new IOException(
                    "--encryption-key-file and --endpoint are for s3:// only; a directory is not encrypted");
        }
        if (!variable(KEY_VARIABLE).isEmpty()) {
            System.err.println("ringtail: " + KEY_VARIABLE + " is not used, because a directory is not encrypted");
        }
        return new BackupDirectory(path, timeout);
    }

    private BackupKey key() throws IOException {
        if (keyFile == null) {
            if (variable(KEY_VARIABLE).isEmpty()) {
                throw new IOException("backups in a bucket are encrypted: give --encryption-key-file or " + KEY_VARIABLE
                        + "; make a key with: openssl rand -hex 32");
            }
            return new BackupKey(variable(KEY_VARIABLE));
        }
        try (InputStream in = Files.newInputStream(keyFile)) {
            byte[] bytes = in.readNBytes(KEY_BYTES_MAX + 1);
            if (bytes.length > KEY_BYTES_MAX) {
                throw new IOException(keyFile + " is too large for a key");
            }
            return new BackupKey(
                    UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
        } catch (CharacterCodingException e) {
            throw new IOException(keyFile + " is no text in UTF-8; make a key with: openssl rand -hex 32", e);
        }
    }

    /** The error does not repeat the text, which may have a password. */
    private @Nullable URI endpoint() throws IOException {
        String given = endpoint != null
                ? endpoint
                : Stream.of("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL")
                        .map(PlaceOptions::variable)
                        .filter(value -> !value.isEmpty())
                        .findFirst()
                        .orElse(null);
        if (given == null) {
            return null;
        }
        String form = "the endpoint must be https://HOST[:PORT] or http://HOST[:PORT], without credentials";
        try {
            URI uri = new URI(given);
            if (!given.matches("https?://[^@?#]+") || uri.getHost() == null) {
                throw new IOException(form);
            }
            return uri;
        } catch (URISyntaxException e) {
            throw new IOException(form, e);
        }
    }

    private static String variable(String name) {
        return System.getenv().getOrDefault(name, "");
    }
}
