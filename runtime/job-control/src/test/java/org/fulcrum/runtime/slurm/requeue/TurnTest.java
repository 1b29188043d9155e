package org.fulcrum.runtime.slurm.requeue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmLink;
import org.fulcrum.runtime.work.SystemWork;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how the placeholder of a handover is cancelled. */
class TurnTest {
    /** Gives a new job the id 42. The answers to one program are lost. */
    private record RecordingLink(String failingProgram, List<String> commands) implements SlurmLink {
        @Override
        public String run(List<String> words) throws IOException {
            commands.add(String.join(" ", words));
            if (words.getFirst().equals(failingProgram)) {
                throw new IOException("timed out");
            }
            return "42";
        }

        @Override
        public List<SlurmJob> jobs(String... options) {
            return List.of();
        }
    }

    @ParameterizedTest
    @CsvSource({"none, 42", "scontrol, 42", "sbatch, --name=fulcrum-turn-j-a --user=5"})
    void placeholderIsCancelledByItsIdIfSbatchHasAnswered(String failingProgram, String selection) throws IOException {
        List<String> commands = new ArrayList<>();
        Turn turn = new Turn(
                new SlurmController(new RecordingLink(failingProgram, commands)),
                SystemWork.INSTANCE,
                new Job("j-a", "", "", 5, "ann", 0, 1, 0, 0, 0, "7"),
                false);
        turn.keep(SlurmJob.of(Map.of("JobID", "7", "UserID", "5", "Licenses", "solver:1")), Set.of(), 10);
        commands.clear();

        turn.release();
        turn.pass();

        assertEquals(List.of("scancel --quiet " + selection), commands);
    }
}
