package org.fulcrum.runtime.job.service;

import java.util.HashSet;
import java.util.Set;

/** Lets one move or checkpoint of a job run at a time. A move waits for a checkpoint. Thread-safe. */
final class JobTurns {
    private final Set<String> moving = new HashSet<>();
    private final Set<String> writing = new HashSet<>();

    /** Returns false if the job is moving already. */
    synchronized boolean beginMove(String jobId) {
        boolean isFree = moving.add(jobId);
        if (isFree) {
            awaitCheckpoint(jobId);
        }
        return isFree;
    }

    /** Returns false if the job is moving. */
    synchronized boolean beginCheckpoint(String jobId) {
        awaitCheckpoint(jobId);
        return !moving.contains(jobId) && writing.add(jobId);
    }

    private synchronized void awaitCheckpoint(String jobId) {
        boolean isInterrupted = false;
        while (writing.contains(jobId)) {
            try {
                wait();
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    synchronized boolean isMoving(String jobId) {
        return moving.contains(jobId);
    }

    synchronized void endMove(String jobId) {
        moving.remove(jobId);
    }

    synchronized void endCheckpoint(String jobId) {
        writing.remove(jobId);
        notifyAll();
    }
}
