package io.ringtail.server.command;

import static org.awaitility.Awaitility.await;

import io.ringtail.server.local.FreePorts;
import io.ringtail.server.process.Patience;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** A process of SeaweedFS that serves S3 on loopback only, with one bucket. It checks the signatures of requests. */
final class SeaweedServer implements AutoCloseable {
    static final String BUCKET = "backups";
    static final String ACCESS_KEY = "test-access";
    static final String SECRET_KEY = "test-secret";

    final URI endpoint;
    final S3Client client;

    private final Process process;

    SeaweedServer(String program, Path directory) throws IOException {
        Path identities =
                Files.writeString(directory.resolve("identities.json"), """
                    {"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
                                     "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
                    """.formatted(ACCESS_KEY, SECRET_KEY));
        int port = FreePorts.one();
        List<String> words = new ArrayList<>(List.of(program, "-logtostderr", "server", "-dir=" + directory));
        words.addAll(List.of("-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false", "-master.peers=none"));
        words.addAll(List.of("-s3", "-s3.config=" + identities, "-s3.port=" + port, "-s3.port.iceberg=0"));
        words.addAll(List.of("-master.volumeSizeLimitMB=256", "-volume.max=32", "-volume.minFreeSpace=0"));
        for (String part : List.of("master", "volume", "filer")) {
            words.add("-" + part + ".port=" + FreePorts.one());
        }
        for (String part : List.of("master", "volume", "filer", "s3")) {
            words.add("-" + part + ".port.grpc=" + FreePorts.one());
        }
        words.addAll(List.of("-filer.localSocket=filer.sock", "-s3.localSocket=s3.sock"));
        endpoint = URI.create("http://127.0.0.1:" + port);
        client = S3Client.builder()
                .endpointOverride(endpoint)
                .forcePathStyle(true)
                .region(Region.US_EAST_1)
                .credentialsProvider(() -> AwsBasicCredentials.create(ACCESS_KEY, SECRET_KEY))
                // SeaweedFS 4.18 misreads the checksum behind a chunked body if the last lines arrive separately.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                .build();
        process = new ProcessBuilder(words)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
    }

    /** Waits for the start, and makes the bucket. */
    void awaitBucket() {
        awaitSuccess(() -> client.createBucket(request -> request.bucket(BUCKET)));
        awaitSuccess(() -> client.putObject(request -> request.bucket(BUCKET).key("up"), RequestBody.fromString("up")));
    }

    private void awaitSuccess(Runnable request) {
        await().atMost(Patience.LIMIT)
                .failFast("SeaweedFS has ended", () -> !process.isAlive())
                .ignoreExceptionsInstanceOf(SdkException.class)
                .untilAsserted(request::run);
    }

    @Override
    public void close() {
        client.close();
        process.destroyForcibly().onExit().join();
    }
}
