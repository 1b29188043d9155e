package org.fulcrum.runtime.slurm;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The job has 2 nodes. Its account is a child of the account science, and its QOS lifts MaxNodes. */
class PartitionAccessTest {
    private static final SlurmJob JOB =
            SlurmJob.of(Map.of("UserID", "5", "Account", "lab", "QOS", "normal", "NumNodes", "2"));

    private static final SlurmLink SLURM = new CommandAnswers(words -> words.contains("sacctmgr")
            ? "DenyOnLimit,PartitionMaxNodes"
            : "ClusterName=site Account=lab UserName= Partition= ParentAccount=science(2)");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                DenyQos=normal            | 22.05.8 | none         | false
                AllowQos=long             | 22.05.8 | none         | false
                AllowQos=long,normal      | 22.05.8 | none         | true
                DenyAccounts=arts,lab     | 22.05.8 | none         | false
                DenyAccounts=labs         | 22.05.8 | none         | true
                DenyAccounts=science      | 22.05.8 | associations | true
                DenyAccounts=science      | 24.11.5 | associations | false
                AllowAccounts=science     | 22.05.8 | associations | false
                AllowAccounts=science     | 24.11.5 | associations | true
                AllowAccounts=arts        | 24.11.5 | associations | false
                AllowAccounts=arts        | 24.11.5 | none         | true
                AllowGroups=ALL           | 24.11.5 | none         | true
                AllowGroups=wheel         | 24.11.5 | none         | false
                AllowGroups=wheel,physics | 24.11.5 | none         | true
                MinNodes=2                | 24.11.5 | none         | true
                MinNodes=3                | 24.11.5 | none         | false
                MaxNodes=1                | 24.11.5 | none         | true
                MaxNodes=UNLIMITED        | 24.11.5 | none         | true
                """)
    void partitionAdmitsAJobByTheRulesOfItsRelease(String setting, String version, String enforced, boolean admits)
            throws IOException {
        SlurmSettings settings = new SlurmSettings(Map.of(
                "SLURM_VERSION", version,
                "AccountingStorageEnforce", enforced,
                "AccountingStorageType", "accounting_storage/slurmdbd"));
        PartitionAccess access =
                new PartitionAccess(new SlurmController(SLURM), settings, JOB, "ann", () -> Set.of("ann", "physics"));

        assertEquals(
                Optional.of(setting).filter(_ -> !admits),
                access.settingAgainst(SlurmPartition.parse("PartitionName=all " + setting)));
    }
}
