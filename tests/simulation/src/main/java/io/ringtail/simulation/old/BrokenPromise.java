package io.ringtail.simulation.old;

/** Ends an old run, because nothing can be concluded once the model and the cluster differ. */
final class BrokenPromise extends RuntimeException {
    private static final long serialVersionUID = 1;

    final String checker;

    /** The key in question, or what else was checked. */
    final String subject;

    BrokenPromise(String checker, String subject, String what) {
        super(what);
        this.checker = checker;
        this.subject = subject;
    }
}
