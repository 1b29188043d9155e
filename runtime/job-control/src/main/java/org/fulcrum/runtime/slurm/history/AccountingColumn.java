package org.fulcrum.runtime.slurm.history;

import java.util.List;

/** The columns of sacct that the survey reads. Of several names for a column, the first one counts. */
enum AccountingColumn {
    ID("JobID", "JobIDRaw"),
    STATE("State"),
    START("Start"),
    END("End"),
    ELAPSED("Elapsed", "ElapsedRaw"),
    CPUS("AllocCPUS", "NCPUS", "ReqCPUS"),
    RESOURCES("AllocTRES", "ReqTRES"),
    SUBMIT("Submit"),
    ELIGIBLE("Eligible"),
    NODES("NodeList"),
    LIMIT("Timelimit", "TimelimitRaw"),
    MEMORY("ReqMem"),
    USER("UID", "User"),
    PARTITION("Partition");

    /** The report needs one column of each group. */
    static final List<List<AccountingColumn>> REQUIRED =
            List.of(List.of(ID), List.of(STATE), List.of(START), List.of(ELAPSED, END), List.of(CPUS, RESOURCES));

    /** The replay also needs these. */
    static final List<List<AccountingColumn>> FOR_REPLAY =
            List.of(List.of(SUBMIT, ELIGIBLE), List.of(NODES), List.of(LIMIT));

    private final String headings;

    AccountingColumn(String... headings) {
        this.headings = String.join(",", headings);
    }

    List<String> headings() {
        return List.of(headings.split(","));
    }

    /** Returns the usual heading. */
    String heading() {
        return headings().getFirst();
    }
}
