package org.fulcrum.runtime.slurm.requeue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmLink;
import org.fulcrum.runtime.slurm.model.ModelCommands;
import org.fulcrum.runtime.slurm.model.ModelScheduler;
import org.fulcrum.runtime.slurm.requeue.ticket.KeptRooms;
import org.junit.jupiter.api.Test;

/** Tests the kept rooms with the model of Slurm. */
class KeptRoomsTest {
    private final ModelScheduler model = new ModelScheduler(List.of("n1"), () -> 1_800_000_000_000L, new NoProcesses());
    private final ModelCommands commands = new ModelCommands(model);

    @Test
    void roomIsRemovedIfItsJobEndsJustBeforeTheUpdate() throws IOException {
        String id = commands.run(List.of("sbatch", "--uid=1000", "--time=10")).strip();
        SlurmController slurm = new SlurmController(commands);
        slurm.reserve(new SlurmController.Reservation("fulcrum-kept-j-1", "n1", "all", 0, 1000, "20", true, ""));
        assertTrue(new KeptRooms(slurm).enter(model.report(id), "j-1"));
        model.tick();
        SlurmJob job = model.report(id);
        assertTrue(job.isRunning() && KeptRooms.has(job));

        SlurmLink late = new SlurmLink() {
            @Override
            public String run(List<String> words) throws IOException {
                model.scriptEnded(id, 0, true);
                return commands.run(words);
            }

            @Override
            public List<SlurmJob> jobs(String... options) {
                return commands.jobs(options);
            }
        };
        new KeptRooms(new SlurmController(late)).remove(job, "j-1");

        assertEquals(List.of(), model.leftovers());
    }

    private record NoProcesses() implements ModelScheduler.Launcher {
        @Override
        public void launch(SlurmJob job) {}

        @Override
        public void terminate(String id, String cause) {}

        @Override
        public boolean hasProcesses(String id) {
            return false;
        }
    }
}
