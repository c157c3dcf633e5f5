package io.ringtail.server.psync;

import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Setting;
import io.ringtail.server.config.Settings;
import io.ringtail.server.config.SmallFile;
import io.ringtail.server.loop.ThreadHost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps what {@code CONFIG SET} has told a node about its followers over a restart. A follower asks again at once, and
 * a snapshot in the wrong form ends its process. A node that is started with another value than before takes that one.
 * Layout in {@code docs/formats/change-list.md}. Safe for concurrent use.
 */
final class KeptSettings {

    private static final Logger LOG = LoggerFactory.getLogger(KeptSettings.class);
    private static final List<Setting> KEPT = List.of(Settings.PSYNC_TARGET, Settings.PSYNC_JSON);

    private final Configuration configuration;
    private final SmallFile file;

    /** The name of each setting and its value at the start, as a line of the file begins. */
    private final Map<Setting, String> heads = new LinkedHashMap<>();

    private final AtomicBoolean isSaveDue = new AtomicBoolean(true);

    /** Guarded by this, which event loops never take. */
    private String saved;

    KeptSettings(Configuration configuration, SmallFile file, ThreadHost threads) {
        this.configuration = configuration;
        this.file = file;
        try {
            saved = new String(file.read(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        for (Setting setting : KEPT) {
            String head = setting.name() + " " + configuration.text(setting) + " ";
            heads.put(setting, head);
            saved.lines()
                    .filter(line -> line.startsWith(head))
                    .forEach(line -> configuration.change(Map.of(setting.name(), line.substring(head.length()))));
            configuration.whenChanged(setting, _ -> {
                if (!isSaveDue.getAndSet(true)) {
                    var unused = threads.start("follower-settings", this::trySave);
                }
            });
        }
        trySave();
    }

    /** Waits for the disk. */
    synchronized void maybeSave() throws IOException {
        isSaveDue.set(false);
        StringBuilder lines = new StringBuilder();
        heads.forEach((setting, head) -> {
            String value = configuration.text(setting);
            lines.append(head.endsWith(" " + value + " ") ? "" : head + value + "\n");
        });
        if (!saved.contentEquals(lines)) {
            file.write(lines.toString().getBytes(StandardCharsets.UTF_8));
            saved = lines.toString();
        }
    }

    void trySave() {
        try {
            maybeSave();
        } catch (IOException e) {
            LOG.warn("no follower gets a snapshot until its settings can be stored: {}", e.toString());
        }
    }
}
