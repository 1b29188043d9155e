package org.fulcrum.lab.slurm;

import static org.fulcrum.lab.slurm.BatchJob.PAUSE;
import static org.fulcrum.lab.slurm.BatchJob.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.fulcrum.lab.Lab;
import org.fulcrum.manual.KindOfJob;
import org.fulcrum.manual.KindOfJob.Ability;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs those cells of the manual's table of job kinds that need Slurm. */
@SecondTier
class SlurmKindsOfJobsTest extends SlurmSite {
    SlurmKindsOfJobsTest() {
        super("t-slurm-kinds");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-n1", "-w n1,n2 -N2 -n2"})
    void jobWithoutANetworkIsAsTheManualSays(String allocation) throws IOException {
        String options = allocation + " --export ALL,FULCRUM_PROTECT=1h,FULCRUM_NETWORK=off";
        try (BatchJob job = new BatchJob(lab, options, "srun -N1 -n1 sh -c '" + PAUSE + "echo done'")) {
            Map<Ability, String> commands = Map.of(
                    Ability.MIGRATION, "migrate --job $0 n3",
                    Ability.HIBERNATION, "hibernate $0",
                    Ability.PROTECTION, "checkpoint $0");
            commands.forEach((ability, command) -> {
                Lab.CommandResult result = lab.exec("n3", TIMEOUT, "sh", "-c", "fulcrum " + command, job.name());
                assertEquals(
                        KindOfJob.NO_JOB_NETWORK.cell(ability).isPossible(),
                        !result.errors().contains(" refused"),
                        command + ": " + result.text() + result.errors());
            });
            job.resume();
            job.awaitFields("COMPLETED", "State");
            assertEquals(List.of(job.id(), "done"), List.of(job.text("starts"), job.text("out")));
        }
    }
}
