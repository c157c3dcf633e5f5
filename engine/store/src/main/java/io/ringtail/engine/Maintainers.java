package io.ringtail.engine;

/** The threads that maintain a store. Its parts know them only by this, and wake them when work is due. Immutable. */
record Maintainers(
        MaintenanceThread flushing,
        MaintenanceThread compacting,
        MaintenanceThread keeping,
        MaintenanceThread prefaulting) {
    Maintainers() {
        this(new MaintenanceThread(), new MaintenanceThread(), new MaintenanceThread(), new MaintenanceThread());
    }
}
