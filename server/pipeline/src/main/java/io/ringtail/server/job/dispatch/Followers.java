package io.ringtail.server.job.dispatch;

import io.ringtail.server.job.Job;
import java.util.List;

/** The jobs that commit together with the job that is being run. */
public interface Followers {

    /** Of a job that commits by itself. */
    Followers NONE = new Followers() {
        @Override
        public List<Job> expected() {
            return List.of();
        }

        @Override
        public void stage() {}

        @Override
        public void restarted() {}

        @Override
        public void committed() {}
    };

    /** The jobs that are likely to follow, in their order, if the first job brings their locks and records. */
    List<Job> expected();

    /** The first job has staged its changes under its locks. Called once for each of its runs that gets so far. */
    void stage();

    /** The first job starts again, so the changes of its followers are dropped. */
    void restarted();

    void committed();
}
