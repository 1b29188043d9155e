package org.fulcrum.bench;

import java.io.IOException;
import java.util.List;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.lab.RebootLab;

/** The jobs of an ordinary site: multi-node jobs, srun, a protected job, two that cannot leave, and a long queue. */
final class RebootMix {
    private static final int DOWN_SECONDS = 60;
    private static final int QUEUE_SECONDS = 600;

    /** Each script records its start and its status. The jobs that cannot leave end a little before their limits. */
    private static final String SUBMIT = """
            rm -f *.record
            submit() { # OPTIONS COMMAND
              setpriv --reuid=nobody --regid=nogroup --clear-groups sbatch -Q -t 20 --mem-per-cpu 100M -o /dev/null $1 \\
                --wrap "echo start >>\\$SLURM_JOB_ID.record; $2; echo \\$? >>\\$SLURM_JOB_ID.record"
            }
            FULCRUM_NETWORK=on submit '-w n1,n2 -N 2' 'srun ./job 600'
            FULCRUM_NETWORK=on submit '-w n3,n4 -N 2' 'srun ./job 450'
            FULCRUM_NETWORK=on submit '-w n1' 'srun ./job 225'
            FULCRUM_PROTECT=1m submit '-w n2' './job 375'
            submit '-w n3 -t 6' 'srun ./job 300'
            FULCRUM_PROXY=off submit '-w n4 -t 9' './job 525'
            """;

    /** A job has failed if it has started twice, has ended with an error, or is gone without a status. */
    private static final String COUNT_FAILURES = """
            for file in *.record; do
              case $(xargs <$file) in
                'start 0') ;;
                start) [ "$(squeue -h -o %T -j ${file%.*} 2>&1)" = RUNNING ] || echo $file ;;
                *) echo $file ;;
              esac
            done | wc -l
            """;

    private RebootMix() {}

    private static RebootLab.Reboot reboot(RebootLab lab, boolean usesFulcrum) throws IOException {
        lab.run(SUBMIT);
        lab.addQueue(QUEUE_SECONDS);
        return lab.reboot(usesFulcrum);
    }

    static List<Measurement> measure() throws IOException {
        RebootLab.Reboot with;
        RebootLab.Reboot without;

        try (RebootLab lab = new RebootLab("bench-reboot-mix", RebootLab.NODES.size(), DOWN_SECONDS)) {
            with = reboot(lab, true);
            int failures = Integer.parseInt(lab.run(COUNT_FAILURES).strip());
            if (failures > 0) {
                throw new IOException(failures + " jobs have failed in the rolling reboot");
            }
            lab.clear();
            without = reboot(lab, false);
        }
        return List.of(
                Measurement.withBaseline(
                        "ordinary mix: idle core time, without the reboots",
                        "s",
                        new double[] {with.idleCoreSeconds()},
                        RebootBench.BASELINE,
                        new double[] {without.idleCoreSeconds()}),
                Measurement.withBaseline(
                        "ordinary mix: longest pause of a job",
                        "s",
                        new double[] {with.longestPauseSeconds()},
                        "the reboot of a node",
                        new double[] {DOWN_SECONDS}));
    }
}
