package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ringtail.server.backup.Bucket;
import io.ringtail.server.backup.S3Bucket;
import io.ringtail.server.backup.S3Location;
import io.ringtail.server.clients.LocalCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;

/** The command line and the AWS SDK against a real S3 server. The variable RINGTAIL_SEAWEEDFS names its program. */
class S3BackupTest {
    private static final String PLACE = "s3://" + SeaweedServer.BUCKET + "/a prefix/ü+";

    private static Properties propertiesBefore;

    @TempDir
    Path directory;

    /** The SDK gets all that it needs from here, and asks no metadata service. */
    @BeforeAll
    static void giveCredentials(@TempDir Path empty) {
        propertiesBefore = (Properties) System.getProperties().clone();
        System.setProperty("aws.disableEc2Metadata", "true");
        System.setProperty("aws.configFile", empty.resolve("config").toString());
        System.setProperty(
                "aws.sharedCredentialsFile", empty.resolve("credentials").toString());
        System.setProperty("aws.accessKeyId", SeaweedServer.ACCESS_KEY);
        System.setProperty("aws.secretAccessKey", SeaweedServer.SECRET_KEY);
    }

    @AfterAll
    static void takeCredentialsBack() {
        System.setProperties(propertiesBefore);
    }

    private ToolRun ringtail(SeaweedServer server, String key, Object... words) throws IOException {
        Path file = Files.writeString(directory.resolve("key"), key.repeat(32) + "\n");
        Stream<Object> options = Stream.of("--endpoint", server.endpoint, "--encryption-key-file", file);
        return ToolRun.of(Stream.concat(Stream.of(words), options).toArray());
    }

    private static String succeeded(ToolRun run) {
        assertThat(run.exitCode()).as(run.output()).isZero();
        return run.output();
    }

    private static String failed(ToolRun run) {
        assertThat(run.exitCode()).as(run.output()).isOne();
        return run.output();
    }

    @Test
    void aClusterComesBackAtAChosenMomentFromTheBucketAndTheKey() throws IOException {
        String program = System.getenv("RINGTAIL_SEAWEEDFS");
        assumeTrue(program != null, "RINGTAIL_SEAWEEDFS does not name the program weed of SeaweedFS");
        try (SeaweedServer server = new SeaweedServer(program, Files.createDirectory(directory.resolve("s3")))) {
            Instant moment;
            Map<String, String> content;
            try (LocalCluster old = LocalCluster.start(directory, 3, "partitions", "16", "warm-up-max", "0");
                    Clients clients = new Clients()) {
                RespSocket client = clients.open(old.port(0), "RT.CONSISTENCY WRITE ALL");
                Clients.await(client, "SET linked 1", "OK");
                Tools.writeAtRandom(client, 1, 200);
                client.ask("SAVE");
                server.awaitBucket();
                succeeded(ringtail(server, "k", "backup", PLACE, "-p", old.port(0)));
                Tools.writeAtRandom(client, 2, 200);
                content = Tools.content(old.port(0));
                moment = Instant.ofEpochMilli(System.currentTimeMillis());
                old.await("the next millisecond", () -> System.currentTimeMillis() > moment.toEpochMilli());
                client.ask("FLUSHALL");
                succeeded(ringtail(server, "k", "backup", PLACE + "/", "-p", old.port(1), "--keep", 2));
            }
            assertThat(succeeded(ringtail(server, "k", "backup", PLACE, "--list")))
                    .hasLineCount(2);
            assertThat(succeeded(ringtail(server, "k", "backup", PLACE, "--verify")))
                    .contains("bytes verified");
            Path restored = directory.resolve("new/node0");
            assertThat(failed(ringtail(server, "w", "restore", PLACE, "--data-dir", restored)))
                    .contains("another key");
            succeeded(ringtail(server, "k", "restore", PLACE, "--data-dir", restored, "--at", moment));
            try (LocalCluster node = LocalCluster.start(restored.getParent(), 1, "warm-up-max", "0")) {
                assertThat(Tools.content(node.port(0))).isEqualTo(content);
            }
            assertFaultsAreNamed(server);
        }
    }

    private void assertFaultsAreNamed(SeaweedServer server) throws IOException {
        String piece = server.client.listObjectsV2(request -> request.bucket(SeaweedServer.BUCKET)).contents().stream()
                .map(object -> object.key())
                .filter(key -> key.contains(".sst/"))
                .findFirst()
                .orElseThrow();
        server.client.putObject(
                request -> request.bucket(SeaweedServer.BUCKET).key(piece), RequestBody.fromString("changed"));
        assertThat(failed(ringtail(server, "k", "backup", PLACE, "--verify"))).contains(piece + " has been changed");
        try (Bucket bucket = new S3Bucket(S3Location.parse("s3://backups"), server.endpoint, Duration.ofMinutes(1))) {
            bucket.delete(piece);
            bucket.delete(piece);
        }
        assertThat(failed(ringtail(server, "k", "backup", PLACE, "--verify"))).contains("-* is missing");
        assertThat(failed(ringtail(server, "k", "backup", "s3://absent", "--list")))
                .contains("NoSuchBucket");
        System.setProperty("aws.secretAccessKey", "wrong");
        assertThat(failed(ringtail(server, "k", "backup", PLACE, "--list"))).contains("SignatureDoesNotMatch");
    }

    /** Each sort of request is refused more often than the SDK repeats it. */
    @Test
    void throttlingIsOutlastedAndArchiveClassesAreKnown() throws IOException {
        Map<String, Integer> attempts = new ConcurrentHashMap<>();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
        server.createContext("/", exchange -> {
            String request = exchange.getRequestMethod() + " " + exchange.getRequestURI();
            exchange.getRequestBody().readAllBytes();
            if (request.matches("PUT.*|.*token.*") && attempts.merge(request, 1, Integer::sum) <= 4) {
                answer(exchange, 503, "");
            } else if (request.contains("list-type")) {
                String object = "<Contents><Key>%1$s</Key><StorageClass>%1$s</StorageClass></Contents>";
                String page = request.contains("token")
                        ? object.formatted("GLACIER_IR")
                        : object.formatted("GLACIER") + "<NextContinuationToken>2</NextContinuationToken>";
                answer(exchange, 200, "<ListBucketResult>" + page + "</ListBucketResult>");
            } else if (request.startsWith("GET")) {
                answer(exchange, 403, "<Error><Code>InvalidObjectState</Code></Error>");
            } else {
                answer(exchange, 200, "");
            }
        });
        server.start();
        URI endpoint = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        try (Bucket bucket = new S3Bucket(S3Location.parse("s3://backups"), endpoint, Duration.ofMinutes(1))) {
            bucket.put("piece", new byte[2 << 20]);
            assertThat(bucket.list(""))
                    .containsExactly(new Bucket.Listed("GLACIER", true), new Bucket.Listed("GLACIER_IR", false));
            assertThatThrownBy(() -> bucket.get("GLACIER")).hasMessageContaining("GLACIER is in an archive class");
        } finally {
            server.stop(0);
        }
    }

    private static void answer(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.US_ASCII));
        }
    }

    /** The upload is larger than the buffers of the sockets, so it is stuck in a write, which has no timeout. */
    @Test
    void anUploadToAServerThatReadsNothingEnds() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
                Bucket bucket = new S3Bucket(
                        S3Location.parse("s3://backups"),
                        URI.create("http://127.0.0.1:" + silent.getLocalPort()),
                        Duration.ofMillis(250))) {
            assertThatThrownBy(() -> bucket.put("name", new byte[16 << 20]))
                    .hasMessageStartingWith("cannot write s3://backups/name");
        }
    }
}
