package io.ringtail.server.config;

import java.util.Objects;

/** Which Ringtail this is. Immutable. */
public final class Release {
    /** From the manifest of the jar. Classes that run without a jar have no manifest. */
    public static final String VERSION =
            Objects.requireNonNullElse(Release.class.getPackage().getImplementationVersion(), "0.5.0-SNAPSHOT");

    private Release() {}
}
