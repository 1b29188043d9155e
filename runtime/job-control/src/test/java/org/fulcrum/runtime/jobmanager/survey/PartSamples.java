package org.fulcrum.runtime.jobmanager.survey;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Part;

/** Reports about the parts of one job, which has started on n1, n2 and n3. */
public final class PartSamples {
    public static final Job FIRST = new Job("j-aaaaaaaaaaaa", "", "", 1, "ann", 0, 1, 0, 0, 0, "")
            .asFirstPart(
                    "job.sh",
                    Stream.of("n1", "n2", "n3")
                            .map(name -> new Part(name, name, "10.0.0.1", 24, "eth0", 1500, 2))
                            .toList());

    private PartSamples() {}

    /** Returns the report about a part. A stored part has the empty home. */
    public static JobRow row(int position, String state, String home, long epoch) {
        Job job = FIRST.newPart(position);
        String time = Instant.EPOCH.toString();
        return new JobRow(
                job.id(),
                "",
                state,
                home,
                "ann",
                1,
                "",
                epoch,
                7,
                List.of(),
                time,
                state.equals(JobRow.ENDED) ? time : null,
                null,
                "",
                List.of(),
                null,
                null,
                state.equals(JobRow.STORED) ? new JobRow.Stored(time, "n1", 1, false, "", null) : null,
                JobRow.partsOf(job),
                null);
    }
}
