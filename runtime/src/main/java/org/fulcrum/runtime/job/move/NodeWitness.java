package org.fulcrum.runtime.job.move;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.fulcrum.runtime.job.examination.SharingProof;

/** Asks another node whether it sees the files of a job. */
record NodeWitness(JobLink link) implements SharingProof.Peer {
    @Override
    public boolean findsLock(String path, long offset) {
        return finds(new JobMessage.FindLock(path, offset));
    }

    @Override
    public boolean findsFile(String path) {
        return finds(new JobMessage.FindFile(path));
    }

    private boolean finds(JobMessage question) {
        try {
            return link.ask(question, JobMessage.Found.class).seen();
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }
}
