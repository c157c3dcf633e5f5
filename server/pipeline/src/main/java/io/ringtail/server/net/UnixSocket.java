package io.ringtail.server.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.FileFailure;
import io.ringtail.server.config.Settings;
import io.ringtail.server.loop.Causes;
import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Unix socket on which a server listens, and its file. Made by {@link Listener}. Immutable.
 *
 * <p>Java binds and listens in one step, which leaves no moment to set permissions. So the socket is made in a private
 * directory beside its path, and is moved there when it has its permissions. A client that sees the file can connect.
 *
 * @param fileKey tells this socket's file from one that another server has put in its place
 */
record UnixSocket(Path path, Channel channel, @Nullable Object fileKey) {
    /** What the JDK's sockets take on Linux. The kernel takes one byte more. */
    static final int PATH_BYTES_MAX = 106;

    private static final Logger LOG = LoggerFactory.getLogger(UnixSocket.class);
    private static final int TYPE_MASK = 0170000;
    private static final int TYPE_SOCKET = 0140000;
    private static final int NAME_ATTEMPTS_MAX = 100;

    /**
     * Listens on the configured path.
     *
     * @param bind makes a socket that listens on the path that it is given
     * @throws IOException naming the path and the reason; nothing is left behind
     */
    static UnixSocket open(Configuration configuration, Function<Path, ChannelFuture> bind) throws IOException {
        Path path = makeRoom(configuration);
        Path staging = null;
        Channel channel = null;
        try {
            staging = stagingPath(path);
            ChannelFuture bound = bind.apply(staging).awaitUninterruptibly();
            channel = bound.channel();
            if (!bound.isSuccess()) {
                throw new IOException(Causes.text(bound.cause()), bound.cause());
            }
            permit(staging, configuration);
            Object fileKey = fileKey(staging);
            Files.move(staging, path);
            return new UnixSocket(path, channel, fileKey);
        } catch (IOException e) {
            if (channel != null) {
                channel.close().awaitUninterruptibly();
            }
            throw refused(path, e);
        } finally {
            if (staging != null) {
                Files.deleteIfExists(staging);
                Files.delete(staging.getParent());
            }
        }
    }

    /**
     * Deletes the socket that a killed server has left at the configured path. Any other file stays, and so does a
     * socket on which somebody listens.
     *
     * @return the path
     * @throws IOException naming the path, if no socket can be made there
     */
    static Path makeRoom(Configuration configuration) throws IOException {
        Path path = Path.of(configuration.outputFile(Settings.UNIXSOCKET));
        try {
            if (size(path) > PATH_BYTES_MAX) {
                throw new IOException("the path is too long: " + size(path) + " bytes, and " + PATH_BYTES_MAX + " fit");
            }
            int mode = (Integer) Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS);
            if ((mode & TYPE_MASK) != TYPE_SOCKET) {
                throw new IOException("a file of that name exists, and is no socket");
            }
            if (isListenedOn(path)) {
                throw new IOException("it is in use by another server");
            }
            Files.delete(path);
        } catch (NoSuchFileException e) {
            Path directory = path.toAbsolutePath().getParent();
            if (directory != null && !Files.isDirectory(directory)) {
                throw refused(path, new IOException("the directory " + directory + " does not exist", e));
            }
        } catch (IOException e) {
            throw refused(path, e);
        }
        return path;
    }

    private static boolean isListenedOn(Path path) throws IOException {
        try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            // A blocking socket would wait for a server whose backlog is full.
            probe.configureBlocking(false);
            probe.connect(UnixDomainSocketAddress.of(path));
            return true;
        } catch (ConnectException e) {
            return false;
        }
    }

    /** Makes a private directory, and returns the socket's path in it. Both names are short, so that the path fits. */
    private static Path stagingPath(Path path) throws IOException {
        var ownerOnly = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
        for (int attempt = 1; ; attempt++) {
            Path directory = path.resolveSibling(
                    "." + Integer.toString(ThreadLocalRandom.current().nextInt(36 * 36), 36));
            // Programs such as ss show the name that a socket was bound to.
            Path named = directory.resolve(path.getFileName());
            Path staging = size(named) <= PATH_BYTES_MAX ? named : directory.resolve("s");
            if (size(staging) > PATH_BYTES_MAX) {
                throw new IOException("the path of its directory is too long");
            }
            try {
                Files.createDirectory(directory, ownerOnly);
                return staging;
            } catch (FileAlreadyExistsException e) {
                if (attempt == NAME_ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    private static void permit(Path socket, Configuration configuration) throws IOException {
        String group = configuration.text(Settings.UNIXSOCKETGROUP);
        if (!group.isEmpty()) {
            try {
                Files.getFileAttributeView(socket, PosixFileAttributeView.class)
                        .setGroup(socket.getFileSystem()
                                .getUserPrincipalLookupService()
                                .lookupPrincipalByGroupName(group));
            } catch (UserPrincipalNotFoundException e) {
                throw new IOException("there is no group '" + group + "'", e);
            }
        }
        if (configuration.differs(Settings.UNIXSOCKETPERM)) {
            Files.setAttribute(socket, "unix:mode", Integer.parseInt(configuration.text(Settings.UNIXSOCKETPERM), 8));
        }
    }

    /** Takes no more connections, and deletes the file unless it is another server's by now. */
    void close(long timeoutMillis) {
        try {
            // While the socket is open, no other file can have its inode.
            if (Objects.equals(fileKey, fileKey(path))) {
                Files.delete(path);
            }
        } catch (NoSuchFileException e) {
            LOG.debug("unixsocket {} was deleted already", path);
        } catch (IOException e) {
            LOG.warn("cannot delete unixsocket {}: {}", path, FileFailure.reason(e));
        }
        channel.close().awaitUninterruptibly(timeoutMillis);
    }

    private static @Nullable Object fileKey(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                .fileKey();
    }

    private static int size(Path path) {
        return path.toString().getBytes(StandardCharsets.UTF_8).length;
    }

    private static IOException refused(Path path, IOException cause) {
        return new IOException("cannot listen on unixsocket " + path + ": " + FileFailure.reason(cause), cause);
    }
}
