package org.fulcrum.runtime.job.examination;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import org.fulcrum.runtime.job.family.MemberChecks;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which labels, libraries, keys, settings and files count as a tie to the old home. */
class IdentityChecksTest {
    private final HostNames names = new HostNames("n1.example.org", List.of("10.0.0.1"));

    @ParameterizedTest
    @CsvSource(delimiter = '#', textBlock = """
            unconfined                                              # true
            firefox (unconfined)                                    # true
            not-unconfined (enforce)                                # false
            /usr/bin/a//&unconfined (mixed)                         # false
            unconfined_u:unconfined_r:unconfined_t:s0-s0:c0.c1023   # true
            system_u:system_r:unconfined_service_t:s0               # true
            unconfined_u:unconfined_r:sandbox_t:s0:c1,c2            # false
            unconfined_u:system_r:container_t                       # false
            """)
    void onlyTheTypeOrTheModeOfALabelCounts(String label, boolean isUnconfined) {
        assertEquals(isUnconfined, MemberChecks.isUnconfined(label + "\0"));
        assertEquals(isUnconfined, MemberChecks.isUnconfined(label + "\n"));
    }

    @ParameterizedTest
    @CsvSource({
        "/usr/lib/jvm/x/lib/server/libjvm.so, true",
        "/env/psutil/_psutil_linux.abi3.so, true",
        "/env/psutil/_psutil_linux.cpython-311-x86_64-linux-gnu.so, true",
        "/usr/lib/libproc2.so.0, false"
    })
    void librariesThatCompareStartTimesAreKnown(String library, boolean compares) {
        assertEquals(compares, IdentityChecks.readsStartTimes(library));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '#', textBlock = """
            009a2028 I--Q---     1   9h 3f010000  1000  1000 big_key   krbtgt/EXAMPLE.ORG: 812 # true
            009a2028 I--Q---     1 expd 3f010000  1000  1000 big_key   krbtgt/EXAMPLE.ORG: 812 # false
            009a2028 I--Q---     1 perm 3f010000  1001  1000 user      token: 12               # false
            009a2028 I--Q---     1 perm 0b0b0000  1000  1000 user      invocation_id: 16       # false
            1ba3c0f1 I--Q---     4 perm 1f3f0000  1000 65534 keyring   _uid.1000: empty        # false
            """)
    void onlyValidKeysOfTheUserCount(String line, boolean counts) {
        assertEquals(counts, IdentityChecks.hasKeys(line, 1000));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '#', textBlock = """
            MASTER_ADDR=n1                  # n1
            --scheduler=tcp://10.0.0.1:8786 # 10.0.0.1
            http://n1.example.org/status    # n1.example.org
            n2,n1                           # n1
            --host=n12                      # ''
            10.0.0.12:80                    # ''
            /data/n1/input                  # ''
            OUT=n1/result                   # ''
            TARGETS=n1,n2                   # ''
            QUEUE=n1:5672                   # n1
            HOSTNAME=n1                     # ''
            SLURMD_NODENAME=n1              # ''
            """)
    void nameOfTheNodeCountsOnlyAsAnAddress(String setting, String name) {
        assertEquals(name, names.nameIn(setting).orElse(""));
    }

    @ParameterizedTest
    @CsvSource({
        "/a/server, 4711, true",
        "/a/guard, n1 4711, true",
        "/a/run.lock, pid=4711 since noon, true",
        "/a/run.lock, 47110, false",
        "/locks/log, step 4711 done, false"
    })
    void numberCountsAsAPidOnlyInATypicalFile(String path, String text, boolean counts) {
        assertEquals(counts, PidFiles.storesPid(path, text, Set.of("4711"), names));
    }
}
