package org.fulcrum.lab.job;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Moves a job between two clients of NFS. Each client is a virtual machine with Debian's kernel. */
@SecondTier
@Tag("lab")
@Tag("runtime.job")
@Tag("runtime.move")
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class JobsOnNfsTest {
    /**
     * Fills the kernel's tables as rpc.mountd would, because Debian's package would start a server on this machine. The
     * flags 0x2404 mean fsid, no_subtree_check and root_squash. Root becomes user 65533, because the job runs as
     * nobody.
     */
    private static final String SERVER = """
            mkdir -m 777 /tmp/export
            mount -t nfsd nfsd /proc/fs/nfsd
            cd /proc/fs/nfsd
            echo '-3 +4' >versions; echo 10 >nfsv4gracetime; echo 'tcp 2049' >portlist; echo 4 >threads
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
            server=$(getent hosts n1 | cut -d' ' -f1)
            mount -i -t nfs4 -o vers=4.2,addr=$server,actimeo=600 $server:/ /mnt
            """;

    @Test
    void jobReadsWhatItHasWrittenOnTheOtherNode() throws IOException {
        try (Lab lab = Lab.upWithArguments(
                "t-job-nfs",
                "--vm",
                "n1",
                "--vm",
                "n2",
                "--config",
                "n1: warm.up=no",
                "--config",
                "n2: warm.up=no",
                "--config",
                "n1: speed=1",
                "--config",
                "n2: speed=1",
                "--config",
                "n1: " + SharedFilesJob.STORE,
                "--config",
                "n2: " + SharedFilesJob.STORE)) {
            run(lab, "n1", SERVER + CLIENT);
            run(lab, "n2", CLIENT);
            SharedFilesJob.assertRightResults(lab, 3);
            assertBestHomeFindsTheDirectoryAndTheOutput(lab);
        }
    }

    private static void assertBestHomeFindsTheDirectoryAndTheOutput(Lab lab) {
        List.of("n1", "n3").forEach(node -> lab.fulcrum("n3", "cordon", node).requireSuccess());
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
