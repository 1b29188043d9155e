package org.fulcrum.lab.slurm;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.fulcrum.lab.Apptainer;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;

/** Programs with containers and with outside connections outlive a rolling reboot. */
@EnabledIf(value = "org.fulcrum.lab.Apptainer#isAvailable", disabledReason = "Apptainer requires micromamba and FUSE")
@Timeout(value = 1200, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SecondTier
class SlurmRealProgramsTest extends SlurmSite {
    private static final String WORKFLOW = Apptainer.SETUP + """
        cat >Snakefile <<END
        rule total:
            input: "part1", "part2", "part3"
            output: "total"
            container: "$IMAGES/other.sif"
            shell: "cat {input} >{output}"
        rule part:
            output: "part{n}"
            container: "$IMAGES/image.sif"
            shell: "exec 7</opt/numbers; echo {wildcards.n} >{output}; %s grep -c . <&7 >>{output}"
        END
        /usr/bin/snakemake --use-singularity --cores 2 >&2 && echo $(<total)
        """.formatted(BatchJob.PAUSE);

    private static final String POOL = """
        /usr/bin/python3 - <<'END'
        import os, time, psycopg_pool
        with psycopg_pool.ConnectionPool('host=HOST user=lab dbname=postgres', min_size=3) as pool:
            def run(statement):
                pool.check()
                with pool.connection() as base: return base.execute(statement)
            run('create table t (n int)'); open('ready', 'w').close(); count = 0
            while not os.path.exists('go'):
                run('insert into t values (1)'); count += 1; time.sleep(2)
            print(run('select count(*) from t').fetchone() == (count,))
        END
        """;

    private static final String WEB = """
        FULCRUM_RESET=8080 /usr/bin/python3 - <<'END'
        import os, time, requests
        session, pages = requests.Session(), set(); session.trust_env = False
        while not os.path.exists('go'):
            pages.add(session.get('http://HOST:8080/').text); open('ready', 'w').close(); time.sleep(2)
        print(*pages)
        END
        """;

    SlurmRealProgramsTest() throws IOException {
        super(
                "t-slurm-real",
                "--config",
                "n1: network.reset=5432",
                "--config",
                "n2: network.reset=5432",
                "--config",
                "n3: network.reset=5432");
        Apptainer.installIn(lab);
    }

    private Process startServers() throws IOException {
        Path directory = Files.createDirectory(lab.stateDirectory().resolve("servers"));
        try (InputStream script = Objects.requireNonNull(getClass().getResourceAsStream("servers.sh"))) {
            Files.copy(script, directory.resolve("servers.sh"));
        }
        return lab.startOutsideNodes(
                directory.resolve("log"),
                "sh",
                "-c",
                "cd $0 && chown nobody . && exec " + AS_USER + "bash servers.sh",
                directory.toString());
    }

    private static void assertEnds(BatchJob job, String output) throws IOException {
        job.resume();
        job.awaitFields("COMPLETED", "State");
        assertEquals(List.of(job.id(), output), List.of(job.text("starts"), job.text("out")), () -> job.text("err"));
    }

    @Test
    void workflowAndClientsOutliveARollingReboot() throws IOException {
        Process servers = startServers();
        String host = Objects.requireNonNull(servers.inputReader().readLine(), "the servers have not started");
        try (BatchJob workflow = new BatchJob(lab, "--mem 500", WORKFLOW);
                BatchJob pool = new BatchJob(lab, "--mem 200", POOL.replace("HOST", host));
                BatchJob web = new BatchJob(lab, "--mem 200 -w n2", WEB.replace("HOST", host))) {
            assertContains(
                    "2 of 2 nodes done",
                    lab.exec(
                                    "n3",
                                    Duration.ofMinutes(8),
                                    "sh",
                                    "-c",
                                    "fulcrum reboot 'n[1-2]' && fulcrum reboot --status --wait")
                            .requireSuccess());

            assertEnds(workflow, "1 100000 2 100000 3 100000");
            assertEnds(pool, "True");
            assertEnds(web, "page");
            assertContains(host + ":5432 was reset", pool.text("err"));
            assertContains(host + ":8080 was reset", web.text("err"));
        } finally {
            servers.getOutputStream().close();
            servers.onExit().join();
        }
    }

    /** Snakemake submits one job per step, starts the step with srun, and polls sacct. */
    @Test
    void workflowThatSubmitsJobsOutlivesARollingReboot() throws IOException {
        String script = """
            cat >Snakefile <<'END'
            rule total:
                input: expand("part{n}", n=range(4))
                output: "total"
                shell: "cat {input} >{output}"
            rule part:
                output: "part{n}"
                shell: "echo {wildcards.n} >>steps; echo {wildcards.n} >{output}; until [ -e go ]; do sleep 0.2; done; echo end >>{output}"
            END
            (until [ "$(cat steps 2>/dev/null | wc -l)" = 4 ]; do sleep 0.2; done; touch ready) &
            for name in ${!SLURM_*} ${!FULCRUM_*}; do [ $name = SLURM_CONF ] || unset $name; done
            USER=nobody HOME=$PWD /usr/bin/snakemake --slurm --jobs 4 --max-status-checks-per-second 1 --default-resources slurm_account=lab slurm_partition=flow mem_mb=400 runtime=30 >&2 &&
                echo $(<total) $(sort steps)
            """;
        try (Closeable _ = configure("PartitionName=flow Nodes=n[1-2]");
                Closeable _ = configureNode("n1", "slurm.movable=flow");
                Closeable _ = configureNode("n2", "slurm.movable=flow");
                BatchJob workflow = new BatchJob(lab, "-w n3 --mem 500", script)) {
            String report = lab.exec(
                            "n3", Duration.ofMinutes(8), "fulcrum", "reboot", "n[1-2]", "--hibernate", "--wait")
                    .requireSuccess();

            assertEquals(
                    4,
                    report.lines()
                            .filter(line -> line.matches("slurm/.* runs on n[12]"))
                            .count(),
                    report);
            assertEnds(workflow, "0 end 1 end 2 end 3 end 0 1 2 3");
            assertEquals("5 COMPLETED", run("sacct -anXr flow -o State | uniq -c | xargs"));
        }
    }

    @Test
    void containerBelowSrunMigrates() throws IOException {
        try (BatchJob job = new BatchJob(
                lab,
                "--export=ALL,FULCRUM_NETWORK=on",
                Apptainer.SETUP + "srun apptainer exec $IMAGES/image.sif sh -c '" + BatchJob.PAUSE
                        + "grep -c . /opt/numbers'")) {
            job.migrate("n2").requireSuccess();
            assertEnds(job, "100000");
        }
    }
}
