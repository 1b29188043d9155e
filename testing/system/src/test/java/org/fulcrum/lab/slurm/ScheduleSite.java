package org.fulcrum.lab.slurm;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A Slurm site whose jobs time out, or wait beside idle CPUs. */
abstract class ScheduleSite extends SlurmSite {
    ScheduleSite(String name, String... options) {
        super(name, options);
    }

    /** Adds lines to the configuration of all nodes until the result is closed. */
    final Closeable configureNodes(String... lines) throws IOException {
        List<Closeable> changes = new ArrayList<>();
        for (String node : lab.nodes()) {
            changes.add(configureNode(node, lines));
        }
        return () -> {
            for (Closeable change : changes) {
                change.close();
            }
        };
    }

    /** Returns the id of a job that its user has queued again, when that job runs. */
    final String resume(String name, String options) {
        String answer = run(AS_USER + "fulcrum resume " + name + " " + options);
        assertContains(" is queued again as slurm/", answer);
        return answer.substring(answer.lastIndexOf('/') + 1);
    }

    /** Leaves one job with one CPU on each node. Each job prints its first and its last node when it is told to end. */
    final BatchJob fragment() throws IOException {
        // The files of earlier jobs would give each migration a warning.
        lab.nodes().forEach(node -> BatchJob.shell(lab, node, "rm -rf /tmp/note* /tmp/ompi.*"));
        BatchJob first = new BatchJob(lab, "-t 300 --mem 50", BatchJob.PAUSE);
        first.submit("--array 1-$(sinfo -h -o %C | cut -d/ -f2) -J small -t 300 --mem 50 -o small-%a.out"
                + " --wrap 'a=$(hostname); until [ -e go ]; do sleep 0.2; done; echo $a $(hostname)'");
        awaitOutput("0", "n3", "sinfo -h -o %C | cut -d/ -f2");
        run("squeue -h -n small -o '%N %i' | awk '$1 == \"n1\" || seen[$1]++ {print $2}' | xargs scancel");
        awaitOutput(Integer.toString(lab.nodes().size()), "n3", "squeue -h | wc -l");
        return first;
    }

    /** Lets the jobs of {@link #fragment} end. Returns how many of them have changed their node. */
    final int finish(BatchJob first) throws IOException {
        first.resume();
        awaitOutput("", "n3", "squeue -h -n small,trial");
        return Integer.parseInt(run("cat " + first.file("small-") + "*.out | grep '^n. n.$' | awk '$1 != $2' | wc -l"));
    }
}
