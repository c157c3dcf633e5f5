package io.ringtail.server.net;

import io.ringtail.server.Server;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.service.DataSource;
import io.ringtail.server.config.Configuration;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;

/** A server in this process on a free port, over {@link HeapData}, with the least of data commands. */
public final class TestServer implements AutoCloseable {
    final HeapData data;
    final Configuration configuration = new Configuration();
    final Server server;
    public final int port;

    public TestServer(String... settings) throws IOException {
        this(new HeapData(), settings);
    }

    public TestServer(HeapData data, String... settings) throws IOException {
        this.data = data;
        configuration.start("port", "0");
        for (int i = 0; i < settings.length; i += 2) {
            configuration.start(settings[i], settings[i + 1]);
        }
        server = new Server(configuration, data, TestServer::addDataCommands);
        port = server.open();
    }

    static void addDataCommands(CommandTable table) {
        io.ringtail.server.command.data.DataCommands.register(table);
        table.add("explode", 1, call -> {
            call.reply().arrayHeader(3);
            throw new IllegalStateException("on purpose");
        });
        AtomicInteger failures = new AtomicInteger();
        table.add("outofmemory", 2, call -> {
                    if (failures.incrementAndGet() <= call.integer(1)) {
                        throw new OutOfMemoryError("on purpose");
                    }
                    failures.set(0);
                    call.reply().ok();
                })
                .flags(CommandFlag.READONLY);
    }

    @Override
    public void close() throws IOException {
        server.close();
    }

    /** Runs one by hand, for measuring: port, then settings. */
    public static void main(String[] arguments) throws Exception {
        Configuration configuration = new Configuration();
        for (int i = 0; i < arguments.length; i += 2) {
            configuration.start(arguments[i], arguments[i + 1]);
        }
        DataSource data = new HeapData();
        Server server = new Server(configuration, data, TestServer::addDataCommands);
        server.open();
        new java.util.concurrent.CountDownLatch(1).await();
        server.close();
    }
}
