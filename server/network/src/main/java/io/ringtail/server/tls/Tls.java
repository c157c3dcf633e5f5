package io.ringtail.server.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Setting;
import io.ringtail.server.config.Settings;
import io.ringtail.server.loop.NodeThreads;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One server's TLS. It reads its files again when a setting is set, and when a file has changed. Safe for concurrent
 * use; the monitor is held while files are read, and event loops never take it.
 */
public final class Tls implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Tls.class);
    private static final int LOOK_SECONDS = 2;
    private static final List<Setting> FILES = List.of(Settings.TLS_CERT_FILE, Settings.TLS_KEY_FILE,
            Settings.TLS_CLIENT_CERT_FILE, Settings.TLS_CLIENT_KEY_FILE, Settings.TLS_CA_CERT_FILE,
            Settings.TLS_CA_CERT_DIR);

    private final Configuration configuration;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile @Nullable TlsContexts contexts;

    /** Of the files when they were last read. */
    private List<String> stamps = List.of();

    public Tls(Configuration configuration) {
        this.configuration = configuration;
    }

    public static boolean governs(String setting) {
        return setting.startsWith("tls-");
    }

    public static boolean isBetweenNodes(Configuration settings) {
        return settings.isYes(Settings.TLS_CLUSTER) || settings.isYes(Settings.TLS_REPLICATION);
    }

    /** The file and the directory of authorities, as far as they are set. */
    public static List<Path> authorityPlaces(Configuration settings) {
        return Stream.of(Settings.TLS_CA_CERT_FILE, Settings.TLS_CA_CERT_DIR)
                .filter(settings::differs)
                .map(settings::path)
                .toList();
    }

    /** Reads the files, if TLS is on. */
    public synchronized void open() throws IOException {
        if (configuration.differs(Settings.TLS_PORT) || isBetweenNodes(configuration)) {
            stamps = stampsOf(configuration);
            use(TlsContexts.read(configuration));
            NodeThreads.start("tls-files", this::watch);
        }
    }

    /** Has {@code commit} make a change of settings, unless TLS could not work with the settings that result. */
    public synchronized void change(Map<String, String> changes, Consumer<Configuration> commit) {
        Configuration next = configuration.with(changes);
        String named = changes.keySet().stream().filter(Tls::governs).findFirst().orElse(null);
        if (named == null || contexts == null) {
            commit.accept(next);
            return;
        }
        try {
            List<String> before = stampsOf(next);
            TlsContexts read = TlsContexts.read(next);
            commit.accept(next);
            stamps = before;
            use(read);
        } catch (IOException e) {
            throw Configuration.failed(named, "Unable to update TLS configuration: " + e.getMessage());
        }
    }

    private void use(TlsContexts read) {
        contexts = read;
        X509Certificate certificate = read.own().chain().getFirst();
        Instant end = certificate.getNotAfter().toInstant();
        LOG.info("TLS for clients by {} with the certificate of {}, valid until {}",
                read.provider() == SslProvider.JDK ? "the JDK" : OpenSsl.versionString(),
                certificate.getSubjectX500Principal(), end);
        read.skipped().forEach(files -> LOG.warn("tls-ca-cert-dir: not trusted: {}", files));
        if (end.isBefore(Instant.now())) {
            LOG.warn("the certificate in {} has expired", configuration.path(Settings.TLS_CERT_FILE));
        }
    }

    private void watch() {
        try {
            while (!closed.await(LOOK_SECONDS, TimeUnit.SECONDS)) {
                maybeReload();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    synchronized void maybeReload() {
        List<String> now = stampsOf(configuration);
        if (!now.equals(stamps)) {
            stamps = now;
            try {
                use(TlsContexts.read(configuration));
            } catch (IOException | RuntimeException e) {
                // The key may follow its certificate in a moment.
                LOG.warn("the TLS files have changed, but the former ones stay in use: {}", e.getMessage());
            }
        }
    }

    private static List<String> stampsOf(Configuration settings) {
        return FILES.stream().filter(settings::differs)
                .map(setting -> settings.path(setting).toFile())
                .flatMap(Tls::withContents)
                .map(file -> file + " " + file.lastModified() + " " + file.length() + " " + file.canRead())
                .toList();
    }

    /** A file that is overwritten does not change the time of its directory. */
    private static Stream<File> withContents(File place) {
        File[] files = Objects.requireNonNullElse(place.listFiles(), new File[0]);
        return Stream.concat(Stream.of(place), Stream.of(files).sorted());
    }

    /** The private key of the certificate, in PKCS #8; null while TLS is off. */
    public byte @Nullable [] encodedKey() {
        TlsContexts now = contexts;
        return now == null ? null : now.own().key().getEncoded();
    }

    /** For a connection that a client has made. TLS must be on. */
    public SslHandler forClient(ByteBufAllocator allocator) {
        TlsContexts now = Objects.requireNonNull(contexts);
        return handler(now, now.forClients(), allocator);
    }

    /** For a connection between nodes; null if those are not encrypted. */
    public @Nullable SslHandler forNode(ByteBufAllocator allocator, boolean isAccepted) {
        if (!isBetweenNodes(configuration)) {
            return null;
        }
        TlsContexts now = Objects.requireNonNull(contexts);
        return handler(now, isAccepted ? now.forNodes() : now.toNodes(), allocator);
    }

    private static SslHandler handler(TlsContexts now, SslContext context, ByteBufAllocator allocator) {
        // Only the JDK checks certificates, and so refuses a side that is still writing.
        SslHandler handler = context instanceof JdkSslContext
                ? new LingeringSslHandler(context.newEngine(allocator))
                : context.newHandler(allocator);
        SSLParameters parameters = handler.engine().getSSLParameters();
        parameters.setUseCipherSuitesOrder(now.prefersOwnCiphers());
        handler.engine().setSSLParameters(parameters);
        // A peer that is closed because it does not read must not keep its buffers. 0 would be for ever.
        handler.setCloseNotifyFlushTimeoutMillis(1);
        return handler;
    }

    /** Why TLS has failed, for the log; null if what a channel has thrown is something else. */
    public static @Nullable String failure(Throwable thrown) {
        Throwable cause = thrown instanceof SSLException ? thrown : thrown.getCause();
        if (cause instanceof NotSslRecordException) {
            // Its message may quote what was sent, passwords included.
            return "it does not speak TLS";
        }
        if (!(cause instanceof SSLException)) {
            return null;
        }
        Throwable root = Objects.requireNonNullElse(cause.getCause(), cause);
        return "TLS failed: " + Objects.requireNonNullElse(root.getMessage(), root.getClass().getSimpleName());
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
