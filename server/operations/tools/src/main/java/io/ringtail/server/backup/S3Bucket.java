package io.ringtail.server.backup;

import io.ringtail.server.tls.Authorities;
import io.ringtail.server.tls.TrustCheck;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.InstanceProfileRegionProvider;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.InvalidObjectStateException;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * A bucket of S3 or of a server that speaks its protocol. This is the only class that uses the AWS SDK, which programs
 * that embed a node do not have. It makes only the four requests that all such servers know: put, get, list and delete.
 * The SDK finds the credentials, and repeats a failed request twice at once. {@link RequestPacing} outlasts longer
 * throttling. Safe for concurrent use.
 */
public final class S3Bucket implements Bucket {
    /** A request with the SDK's repetitions may take this many timeouts. Sockets have no timeout for writing. */
    private static final int TIMEOUTS_PER_REQUEST = 4;

    /** The statuses of a server that is throttling, or is in trouble for a while. */
    private static final Set<Integer> PASSING_STATUSES = Set.of(408, 429, 500, 502, 503, 504);

    /** Objects of all other classes, GLACIER_IR and Google's ARCHIVE among them, can be read at once. */
    private static final Set<String> ARCHIVE_CLASSES = Set.of("GLACIER", "DEEP_ARCHIVE");

    private final S3Location location;
    private final RequestPacing pacing;
    private final S3Client client;

    /**
     * @param endpoint null for AWS
     * @param timeout for connecting, for each read from a socket, and for repeating a throttled request
     */
    public S3Bucket(S3Location location, @Nullable URI endpoint, Duration timeout) throws IOException {
        this.location = location;
        pacing = new RequestPacing(timeout, System::nanoTime, LockSupport::parkNanos);
        UrlConnectionHttpClient.Builder http =
                UrlConnectionHttpClient.builder().connectionTimeout(timeout).socketTimeout(timeout);
        // Other tools of AWS read this variable, and the SDK for Java does not.
        String authorities = System.getenv().getOrDefault("AWS_CA_BUNDLE", "");
        if (!authorities.isEmpty()) {
            TrustManager trust = TrustCheck.of(
                    Authorities.read(List.of(Path.of(authorities))).certificates());
            http.tlsTrustManagersProvider(() -> new TrustManager[] {trust});
        }
        S3ClientBuilder builder = S3Client.builder()
                .httpClientBuilder(http)
                .credentialsProvider(credentials())
                .region(region(endpoint == null ? new InstanceProfileRegionProvider() : () -> Region.US_EAST_1))
                .overrideConfiguration(all -> all.apiCallTimeout(timeout.multipliedBy(TIMEOUTS_PER_REQUEST)))
                // Many other servers know neither the newer checksums nor bodies in signed chunks.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false));
        if (endpoint != null) {
            builder.endpointOverride(endpoint).forcePathStyle(true);
        }
        client = call("open", "", builder::build);
    }

    private static AwsCredentialsProvider credentials() throws IOException {
        DefaultCredentialsProvider usual = DefaultCredentialsProvider.builder().build();
        try {
            var _ = usual.resolveCredentials();
            return usual;
        } catch (SdkException e) {
            usual.close();
            throw new IOException(
                    "no credentials for S3: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE. "
                            + e.rawMessage(),
                    e);
        }
    }

    private static Region region(AwsRegionProvider last) throws IOException {
        AwsRegionProvider byDefault = () -> Optional.ofNullable(System.getenv("AWS_DEFAULT_REGION"))
                .map(Region::of)
                .orElseThrow();
        try {
            return new AwsRegionProviderChain(
                            new SystemSettingsRegionProvider(), byDefault, new AwsProfileRegionProvider(), last)
                    .getRegion();
        } catch (SdkClientException e) {
            throw new IOException("the bucket's region is unknown: set AWS_REGION, or give --endpoint", e);
        }
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        // With the digest the server refuses an upload that was damaged on its way.
        String digest = Md5Utils.md5AsBase64(content);
        RequestBody body = RequestBody.fromContentProvider(
                () -> new ByteArrayInputStream(content), content.length, "application/octet-stream");
        PutObjectRequest request = PutObjectRequest.builder()
                .bucket(location.bucket())
                .key(key(name))
                .contentMD5(digest)
                .build();
        var _ = call("write", name, () -> pacing.write(name, () -> client.putObject(request, body)));
    }

    @Override
    public Optional<byte[]> get(String name) throws IOException {
        return call("read", name, () -> {
            try {
                return Optional.of(client.getObject(
                        request -> request.bucket(location.bucket()).key(key(name)),
                        (response, body) -> read(body, response.contentLength())));
            } catch (NoSuchKeyException e) {
                return Optional.empty();
            }
        });
    }

    /** A body that a broken connection has cut must not be taken for a changed object. */
    private static byte[] read(InputStream body, @Nullable Long announcedBytes) throws IOException {
        byte[] content = body.readNBytes(OBJECT_BYTES_MAX);
        if (announcedBytes != null && content.length < Math.min(announcedBytes, OBJECT_BYTES_MAX)) {
            throw RetryableException.create("the connection ended after " + content.length + " bytes");
        }
        return content;
    }

    @Override
    public List<String> listTop() throws IOException {
        return list("", ListObjectsV2Request.builder().delimiter("/")).stream()
                .map(Listed::name)
                .toList();
    }

    @Override
    public List<Listed> list(String prefix) throws IOException {
        return list(prefix, ListObjectsV2Request.builder());
    }

    /** Each page is repeated for itself. Under throttling a long listing would otherwise never end. */
    private List<Listed> list(String prefix, ListObjectsV2Request.Builder request) throws IOException {
        request.bucket(location.bucket()).prefix(key(prefix));
        List<Listed> all = new ArrayList<>();
        String token;
        do {
            ListObjectsV2Response page = call("list", prefix, () -> client.listObjectsV2(request.build()));
            for (S3Object object : page.contents()) {
                if (object.key().startsWith(key(prefix))) {
                    String storageClass = Objects.requireNonNullElse(object.storageClassAsString(), "");
                    String name = object.key().substring(location.prefix().length());
                    all.add(new Listed(name, ARCHIVE_CLASSES.contains(storageClass)));
                }
            }
            token = page.nextContinuationToken();
            request.continuationToken(token);
        } while (token != null && !token.isEmpty());
        return all;
    }

    @Override
    public void delete(String name) throws IOException {
        var _ = call("delete", name, () -> {
            try {
                return client.deleteObject(
                        request -> request.bucket(location.bucket()).key(key(name)));
            } catch (NoSuchKeyException e) {
                // AWS calls this a success, and some other servers do not.
                return e;
            }
        });
    }

    private String key(String name) {
        return location.prefix() + name;
    }

    private <T> T call(String verb, String name, Supplier<T> request) throws IOException {
        try {
            return pacing.repeat(request, S3Bucket::mayPass);
        } catch (InvalidObjectStateException e) {
            throw new ArchivedObjectException(this, name);
        } catch (SdkException | UncheckedIOException e) {
            throw new IOException("cannot " + verb + " " + location + "/" + name + ": " + reason(e), e);
        }
    }

    /**
     * A server may refuse a large upload early and close the connection, so that its status is lost. A server that
     * cannot be reached at all is more likely mistyped than throttling, and a silent one has had its time.
     */
    private static boolean mayPass(RuntimeException failure) {
        if (failure instanceof AwsServiceException refusal) {
            return PASSING_STATUSES.contains(refusal.statusCode()) || refusal.isThrottlingException();
        }
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return switch (root) {
            case ConnectException _, NoRouteToHostException _, UnknownHostException _ -> false;
            case InterruptedIOException _, SSLException _ -> false;
            default -> root instanceof IOException || root instanceof RetryableException;
        };
    }

    /** Leaves out the request's id, so that a failure that goes on is told once. */
    private static @Nullable String reason(RuntimeException failure) {
        if (failure instanceof AwsServiceException refusal && refusal.awsErrorDetails() != null) {
            String code = refusal.awsErrorDetails().errorCode();
            return "HTTP " + refusal.statusCode()
                    + (code == null
                            ? ""
                            : " " + code + ": " + refusal.awsErrorDetails().errorMessage());
        }
        return failure instanceof SdkException own ? own.rawMessage() : failure.getMessage();
    }

    @Override
    public void close() {
        client.close();
    }

    @Override
    public String toString() {
        return location.toString();
    }
}
