package org.fulcrum.runtime.job;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.readiness.ObstacleKind;
import org.fulcrum.runtime.linux.proc.ProcFs;

/** Collects the blockers and warnings about a job. Each cause appears once, with the first process that has it. */
public final class JobFindings {
    private static final int MAX_NAMED = 5;

    private final Map<Reason, SequencedSet<Integer>> processesByCause = new LinkedHashMap<>();

    /** Adds a blocker. With the pid 0, it concerns the whole job. */
    public void block(Obstacle kind, int pid, String text) {
        add(kind.blocker(text), pid);
    }

    /** Adds a blocker that the survey groups with others of its kind. */
    public void block(ObstacleKind kind, int pid, String text) {
        add(kind.blocker(text), pid);
    }

    /** Adds the blocker for a process that has probably ended during its examination. */
    public void blockUnreadable(int pid, Exception failure) {
        block(Obstacle.BUSY, pid, "it could not be examined (" + failure.getMessage() + "); try again");
    }

    /** Adds a warning. With the pid 0, it concerns the whole job. */
    public void warn(Obstacle kind, int pid, String text) {
        add(kind.warning(text), pid);
    }

    /** Adds a finding. With the pid 0, it concerns the whole job. */
    public void add(Reason cause, int pid) {
        processesByCause.computeIfAbsent(cause, _ -> new LinkedHashSet<>()).add(pid);
    }

    /** Adds the findings of another collection. */
    public void addAll(JobFindings others) {
        others.processesByCause.forEach((cause, pids) -> pids.forEach(pid -> add(cause, pid)));
    }

    /** Removes the blockers that an earlier examination has not found. */
    public void retainBlockersOf(JobFindings earlier) {
        processesByCause
                .keySet()
                .removeIf(cause ->
                        cause.severity() == Reason.Severity.BLOCKER && !earlier.processesByCause.containsKey(cause));
    }

    /** Returns the findings. */
    public List<Reason> reasons() {
        List<Reason> reasons = new ArrayList<>();
        processesByCause.forEach((cause, pids) -> {
            String others = pids.size() > 1 ? " and " + (pids.size() - 1) + " more" : "";
            String text = (pids.getFirst() == 0 ? "" : name(pids.getFirst()) + others + ": ") + cause.text();
            reasons.add(cause.withText(PlainText.ofBytes(text)));
        });
        return reasons;
    }

    private static String name(int pid) {
        return "process " + pid
                + ProcFs.text(pid, "comm")
                        .map(name -> " (" + name.strip() + ")")
                        .orElse("");
    }

    /** Returns the first few texts of a list, and the number of the others. */
    public static String some(List<String> texts) {
        String more = texts.size() > MAX_NAMED ? " and " + (texts.size() - MAX_NAMED) + " more" : "";
        return texts.stream().limit(MAX_NAMED).collect(Collectors.joining(", ")) + more;
    }
}
