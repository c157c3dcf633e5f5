package io.ringtail.server.job.dispatch;

/** The jobs that commit together with the job that is being run. */
public interface Followers {

    /** Of a job that commits by itself. */
    Followers NONE = new Followers() {
        @Override
        public void stage() {}

        @Override
        public void restarted() {}

        @Override
        public void committed() {}
    };

    /** The first job has staged its changes under its locks. Called once for each of its runs that gets so far. */
    void stage();

    /** The first job starts again, so the changes of its followers are dropped. */
    void restarted();

    void committed();
}
