package org.fulcrum.views.map.model;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.fulcrum.views.kit.data.JobEntry;

/** The running jobs that the user has selected, and the job at which the user points. Does not use JavaFX. */
public final class JobMarks {
    private final Function<String, Optional<JobEntry>> jobs;
    private final Runnable listener;
    private final Set<String> selected = new LinkedHashSet<>();
    private String pointedAt = "";

    JobMarks(Function<String, Optional<JobEntry>> jobs, Runnable listener) {
        this.jobs = jobs;
        this.listener = listener;
    }

    /** Deselects the jobs that have ended or are stored. */
    void update() {
        selected.removeIf(id -> jobs.apply(id).filter(job -> !job.isStored()).isEmpty());
    }

    public boolean isSelected(String id) {
        return selected.contains(id);
    }

    /** Adds a job to the selection, or removes it. */
    public void toggle(String id) {
        if (!selected.remove(id)) {
            selected.add(id);
        }
        listener.run();
    }

    public void clearSelection() {
        if (!selected.isEmpty()) {
            selected.clear();
            listener.run();
        }
    }

    /** Returns the jobs that a command on a chip is meant for: the selection, if the chip belongs to it. */
    public List<String> groupOf(String id) {
        return selected.contains(id) ? List.copyOf(selected) : List.of(id);
    }

    /** Returns a name that all nodes of a job share, also the nodes on which only Slurm knows the job. */
    public static String commonName(JobEntry job) {
        return job.job().slurmId().isEmpty() ? job.wholeId() : job.job().slurmId();
    }

    /** Records the {@link #commonName} of the multi-node job under the pointer or the focus; empty for none. */
    public void pointAt(String commonName) {
        if (!commonName.equals(pointedAt)) {
            pointedAt = commonName;
            listener.run();
        }
    }

    public boolean isPointedAt(String commonName) {
        return commonName.equals(pointedAt);
    }
}
