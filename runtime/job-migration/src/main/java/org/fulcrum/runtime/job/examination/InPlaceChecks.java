package org.fulcrum.runtime.job.examination;

import org.fulcrum.runtime.job.JobFindings;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.holding.UnconnectedSocket;
import org.fulcrum.runtime.job.holding.UsedFile;

/** Warns of the states that other programs on the node could disturb while a job is rebuilt below its guard. */
final class InPlaceChecks {
    private InPlaceChecks() {}

    static void check(JobInventory inventory) {
        JobFindings findings = inventory.findings();
        for (UsedFile file : inventory.files()) {
            if (inventory.scope().isScratch(file.path())
                    && (file.has(UsedFile.Use.LOCKED) || file.has(UsedFile.Use.WATCHED))) {
                findings.warn(
                        Obstacle.DESCRIPTOR,
                        file.pid(),
                        "its lock or watch of " + file.path() + " is interrupted while the job gets its guard");
            }
        }
        if (inventory.openFiles().stream()
                .anyMatch(file -> file.content() instanceof UnconnectedSocket socket
                        && !socket.file().isEmpty())) {
            findings.warn(Obstacle.DESCRIPTOR, 0, "its named socket is closed while the job gets its guard");
        }
        if (!inventory.attachments().isEmpty()) {
            findings.block(
                    Obstacle.MAPPING,
                    0,
                    "a job with System V shared memory cannot get a guard; wait until the job has detached the memory");
        }
    }
}
