package org.fulcrum.lab.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.MeasuresLoad;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/** Moves and restarts jobs between two clients of NFS. Each client is a virtual machine with Debian's kernel. */
@SecondTier
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("lab")
@Tag("runtime.job")
@Tag("runtime.move")
@Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@MeasuresLoad
class JobsOnNfsTest {
    private static final Duration RESTART_TIMEOUT = Duration.ofMinutes(4);

    /**
     * Fills the kernel's tables as rpc.mountd would, because Debian's package would start a server on this machine. The
     * flags 0x2404 mean fsid, no_subtree_check and root_squash. Root becomes user 65533, because the job runs as
     * nobody.
     */
    private static final String SERVER = """
            mkdir -m 777 /tmp/export
            mount -t nfsd nfsd /proc/fs/nfsd
            cd /proc/fs/nfsd
            echo '-3 +4' >versions; echo 10 >nfsv4gracetime; echo 20 >nfsv4leasetime; echo 'tcp 2049' >portlist; echo 4 >threads
            cd /proc/net/rpc
            never=2147483647
            for node in n1 n2; do
              echo "nfsd $(getent hosts $node | cut -d' ' -f1) $never lab" >auth.unix.ip/channel
            done
            echo "lab /tmp/export $never $((0x2404)) 65533 65533 0" >nfsd.export/channel
            printf '%s\\n' "lab 1 \\\\x00000000 $never /tmp/export" >nfsd.fh/channel
            """;

    /** With long cache times, each return counts as one within the lifetime of the caches. */
    private static final String CLIENT = """
            server=$(getent hosts n2 | cut -d' ' -f1)
            mount -i -t nfs4 -o vers=4.2,addr=$server,actimeo=600 $server:/ /mnt
            """;

    /**
     * The job writes the name of its node, and does not flush. Its files of control are on the lab's own file system.
     */
    private static final String WRITER = """
            exec /usr/bin/python3 -c "
            import os, sys, time
            def wait(name):
                while not os.path.exists('$CONTROL/' + name): time.sleep(0.2)
            data = open('data', 'wb', 0); data.write(b'before ')
            open('$CONTROL/started', 'w'); wait('step')
            data.write(os.uname().nodename.encode())
            os.pwrite(5, os.uname().nodename.encode(), 0); wait('go')
            sys.exit(5)" 5<>$CONTROL/writer
            """;

    /** The first start on an emulated machine can exceed the launcher's timeout. */
    private static final String START_OF_PARTS = """
            mkdir /mnt/parts; cd /mnt/parts
            for attempt in 1 2 3; do
              [ -e $1/started ] || fulcrum run --nodes n2,n1 --protect 1h --protect-except $1 -- bash $1/job.sh $1 >out 2>&1
            done
            """;

    /** Step N waits for the file goN in the directory $1. */
    private static final String PARTS = """
            set -e
            for i in 1 2; do echo "old $i" >old$i; done
            coproc FURTHER { ssh n1 "cd $PWD; exec 3>open; echo; while read -r i; do mv old\\$i new\\$i; echo made \\$i >made\\$i; echo \\$i >&3; echo; done; exec 3>&-"; }
            read -r <&${FURTHER[0]}; echo $FULCRUM_JOB >$1/id; mv $1/id $1/started
            for i in 1 2; do
              until [ -e $1/go$i ]; do sleep 0.2; done
              : >new$i; echo $i >&${FURTHER[1]}; read -r <&${FURTHER[0]}
              cat new$i made$i; echo used >new$i; touch $1/done$i
            done
            until [ -e $1/go ]; do sleep 0.2; done
            exec {FURTHER[1]}>&-; wait
            """;

    /** The machines boot once for all tests. The tests that cut n1 off come last. */
    private final Lab lab = up();

    /** Starts a lab in which n1 and n2 are virtual machines. Their emulated processors need a longer lease. */
    private static Lab up() {
        List<String> words = new ArrayList<>();
        for (String node : List.of("n1", "n2")) {
            words.addAll(List.of("--vm", node));
            Stream.of("warm.up=no", "speed=1", "checkpoint.lease=30", SharedFilesJob.STORE)
                    .forEach(line -> words.addAll(List.of("--config", node + ": " + line)));
        }
        return Lab.upWithArguments("t-job-nfs", words.toArray(String[]::new));
    }

    @BeforeAll
    void mount() throws IOException {
        run(lab, "n2", SERVER + "mkdir -m 1777 /tmp/export/store\n" + CLIENT);
        run(lab, "n1", CLIENT);
        lab.fulcrum("n3", "cordon", "n3").requireSuccess();
    }

    @BeforeEach
    void openN1() throws IOException {
        setLink(lab, "up");
        Waits.until(
                "n1 is a member",
                RESTART_TIMEOUT,
                () -> lab.fulcrum("n3", "undrain", "n1").status() == 0,
                () -> lab.fulcrum("n3", "nodes").text());
    }

    @AfterAll
    void down() {
        lab.close();
    }

    /** A further link to the job's first file shows that the dirty pages do arrive. */
    @Test
    @Order(2)
    void dirtyPagesOfANodeThatReturnsDoNotReachTheRestartedJob() throws IOException {
        String call =
                "export CONTROL=$PWD; touch ready; mkdir /mnt/dirty; cp job.sh /mnt/dirty; cd /mnt/dirty; exec $JOB >out 2>&1";
        try (ScriptJob job =
                new ScriptJob(lab, "here --protect 1h --protect-except " + lab.stateDirectory(), call, WRITER)) {
            Waits.until(
                    "the job starts",
                    RESTART_TIMEOUT,
                    () -> Files.exists(job.file("started")),
                    () -> onServer(lab, "dirty/out"));
            lab.exec("n1", "fulcrum", "checkpoint", job.id()).requireSuccess();
            lab.exec("n2", "ln", "/tmp/export/dirty/data", "/tmp/export/first").requireSuccess();
            setLink(lab, "down");
            Files.writeString(job.file("step"), "");
            awaitWriter(job, "n1");
            awaitWriter(job, "n2");
            job.resume();
            assertEquals(5, lab.exec("n2", "fulcrum", "wait", job.id()).status());
            assertEquals("before ", onServer(lab, "first"));

            setLink(lab, "up");
            Waits.until(
                    "n1 flushes its pages",
                    RESTART_TIMEOUT,
                    () -> onServer(lab, "first").equals("before n1"),
                    () -> onServer(lab, "first"));
            assertEquals("before n2", onServer(lab, "dirty/data") + onServer(lab, "dirty/out"));
            assertEquals(
                    1, lab.exec("n1", "pgrep", "--uid", "nobody", "python3").status());
        }
    }

    /**
     * The parts rename and overwrite each other's files, and read what the other one has just created. The further part
     * is cut off with dirty pages.
     */
    @Test
    @Order(3)
    void jobWithTwoPartsRestartsWithItsFiles() throws IOException {
        Path control = Files.createTempDirectory(lab.stateDirectory(), "control");
        Files.setPosixFilePermissions(control, PosixFilePermissions.fromString("rwxrwxrwx"));
        Files.writeString(control.resolve("job.sh"), PARTS);
        Files.writeString(control.resolve("start.sh"), START_OF_PARTS);
        run(
                lab,
                "n2",
                "setpriv --reuid=nobody --regid=nogroup --clear-groups setsid -f sh " + control + "/start.sh " + control
                        + " </dev/null >/dev/null 2>&1");
        Consumer<String> await = name -> Waits.until(
                "the job creates " + name,
                RESTART_TIMEOUT,
                () -> Files.exists(control.resolve(name)),
                () -> onServer(lab, "parts/out"));
        Supplier<String> jobs = () -> lab.exec("n2", "fulcrum", "jobs").text();
        await.accept("started");
        Waits.until(
                "the job has a checkpoint", RESTART_TIMEOUT, () -> jobs.get().contains("last checkpoint"), jobs::get);
        String id = Files.readString(control.resolve("started")).strip();
        Files.createFile(control.resolve("go1"));
        await.accept("done1");
        lab.exec("n2", "fulcrum", "checkpoint", id).requireSuccess();
        Files.createFile(control.resolve("go2"));
        await.accept("done2");
        Files.delete(control.resolve("done2"));

        setLink(lab, "down");
        await.accept("done2");
        Files.createFile(control.resolve("go"));
        assertEquals(0, lab.exec("n2", "fulcrum", "wait", id).status());
        assertEquals(
                List.of("old 1\nmade 1\nold 2\nmade 2\n", "1\n2\n"),
                List.of(onServer(lab, "parts/out"), onServer(lab, "parts/open")));
    }

    private static void awaitWriter(ScriptJob job, String node) {
        Waits.until(
                "the job writes on " + node,
                RESTART_TIMEOUT,
                () -> job.text("writer").equals(node),
                () -> job.text("writer"));
    }

    private static String onServer(Lab lab, String file) {
        return lab.exec("n2", "cat", "/tmp/export/" + file).requireSuccess();
    }

    /** Changes the link of n1 at the bridge, because commands reach a virtual machine only through that link. */
    private static void setLink(Lab lab, String state) throws IOException {
        String bridge = Files.readString(lab.stateDirectory().resolve("bridge")).split(" ")[0];
        lab.script("desk", "--", "nsenter", "--target", bridge, "--net", "ip", "link", "set", "to-n1", state)
                .requireSuccess();
    }

    @Test
    @Order(1)
    void jobReadsWhatItHasWrittenOnTheOtherNode() throws IOException {
        SharedFilesJob.assertRightResults(lab, 3);
        assertBestHomeFindsTheDirectoryAndTheOutput(lab);
    }

    private static void assertBestHomeFindsTheDirectoryAndTheOutput(Lab lab) {
        lab.fulcrum("n3", "cordon", "n1").requireSuccess();
        String call = "cd /mnt; setpriv --reuid=nobody --regid=nogroup --clear-groups sh -c"
                + " '(exec fulcrum run --home best -- sh -c \"hostname; readlink /proc/self/fd/1\" >best 2>&1); cat best'";
        Supplier<String> home = () -> lab.exec("n1", "sh", "-c", call).text().strip();
        Waits.until("the job starts on n2", ScriptJob.TIMEOUT, () -> home.get().equals("n2\n/mnt/best"), home::get);
    }

    /** A command for a virtual machine cannot contain line breaks, so the script must be a file. */
    private static void run(Lab lab, String node, String script) throws IOException {
        Path file = Files.writeString(lab.stateDirectory().resolve(node + "-nfs.sh"), script);
        lab.exec(node, "sh", "-e", file.toString()).requireSuccess();
    }
}
