package org.fulcrum.runtime.job.move;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.fulcrum.runtime.job.examination.SharingProof;

/** Asks another node whether it sees the files of a job. */
record NodeWitness(JobLink link) implements SharingProof.Peer {
    @Override
    public boolean findsLock(String path, long offset) {
        return ask(new JobMessage.FindLock(path, offset)).seen();
    }

    @Override
    public boolean findsFile(String path) {
        return ask(new JobMessage.FindFile(path)).seen();
    }

    @Override
    public long mountOf(String directory) {
        return ask(new JobMessage.FindFile(directory)).mount();
    }

    private JobMessage.Found ask(JobMessage question) {
        try {
            return link.ask(question, JobMessage.Found.class);
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }
}
