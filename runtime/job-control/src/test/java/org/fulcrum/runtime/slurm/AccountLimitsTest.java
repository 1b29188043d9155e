package org.fulcrum.runtime.slurm;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The job of ann has 4 CPUs. Its account is a child of the account science. */
class AccountLimitsTest {
    private static final SlurmJob JOB = SlurmJob.of(Map.of(
            "UserID", "5", "Account", "lab", "QOS", "normal", "Partition", "all", "NumCPUs", "4", "NumNodes", "1"));

    @ParameterizedTest
    @CsvSource(delimiter = '|', emptyValue = "", textBlock = """
                # parent account | user | QOS | QOS for ann | result
                GrpJobs=2(2)                                              | ''              | ''              | N(1) | ''
                GrpJobs=1(2)                                              | ''              | ''              | N(1) | the account science has GrpJobs=1
                GrpJobs=1(2)                                              | ''              | GrpJobs=9(2)    | N(1) | ''
                MaxJobs=1(7) GrpSubmitJobs=1(7) GrpWall=1(7.00)           | ''              | ''              | N(1) | ''
                ''                                                        | MaxJobs=0(1)    | ''              | N(1) | its user's association has MaxJobs=0
                ''                                                        | MaxJobs=0(1)    | ''              | 5(1) | ''
                ''                                                        | ''              | ''              | 0(1) | the QOS normal has MaxJobsPU=0
                ''                                                        | MaxTRESPJ=cpu=4 | ''              | N(1) | ''
                ''                                                        | ''              | MaxTRESPJ=cpu=3 | N(1) | the QOS normal has MaxTRESPJ=cpu=3
                GrpTRES=cpu=N(9),node=1(2)                                | ''              | ''              | N(1) | the account science has GrpTRES=node=1
                GrpTRES=cpu=N(9),gres/gpu=1(2)                            | ''              | ''              | N(1) | ''
                GrpTRESMins=cpu=100(20) GrpTRESRunMins=cpu=N(76),mem=N(9) | ''              | ''              | N(1) | ''
                GrpTRESMins=cpu=100(20) GrpTRESRunMins=cpu=N(77),mem=N(9) | ''              | ''              | N(1) | the account science has GrpTRESMins=cpu=100
                """)
    void jobWaitsOnlyForALimitThatItsOwnUsageExceeds(
            String parent, String user, String qos, String perUser, String expected) {
        for (String name : List.of("5", "ann(5)")) {
            AccountLimits limits = new AccountLimits(List.of(
                    "ClusterName=site Account=science UserName= Partition= ParentAccount=root(1) " + parent,
                    "ClusterName=site Account=other UserName= Partition= ParentAccount=root(1) GrpJobs=0(3)",
                    "ClusterName=site Account=lab UserName= Partition= ID=3 ParentAccount=science(2)",
                    "ClusterName=site Account=lab UserName=ann(5) Partition=big ParentAccount= MaxJobs=0(3)",
                    "ClusterName=site Account=lab UserName=ann(5) Partition= Priority=0 ParentAccount= " + user,
                    "QOS=normal(1) " + qos + " Account Limits= other={MaxJobsPA=0(3)} lab={MaxJobsPA=N(1)} "
                            + "User Limits= 15={MaxJobsPU=0(3)} " + name + "={MaxJobsPU=" + perUser + "}",
                    "QOS=single(2) GrpJobs=0(3)"));

            assertEquals(expected, limits.against(JOB, "N/A", true).orElse(""));
        }
    }
}
