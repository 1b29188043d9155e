package org.fulcrum.runtime.cli.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.fulcrum.runtime.jobmanager.StoreReport;
import org.junit.jupiter.api.Test;

class StoreCheckTest {
    private static StoreReport report(String node, String directory, String keys, int overdue) {
        return new StoreReport(node, directory, keys, List.of(), 3, 0, overdue, List.of());
    }

    private static List<String> results(StoreReport... reports) {
        return StoreCheck.compare(List.of(reports)).stream()
                .map(result -> result.level().word() + " " + result.text())
                .toList();
    }

    @Test
    void clusterWithoutADirectoryGetsNoLine() {
        assertEquals(List.of(), results(report("n1", "", "", 0), report("n2", "", "", 0)));
    }

    @Test
    void eachDifferenceAndOldJobsAreNamed() {
        assertEquals(
                List.of(
                        "error n2 and n1 differ in checkpoint.directory",
                        "error n3 seals stored jobs with the keys b, and n1 with a",
                        "warning 2 of the stored jobs have been stored for more than 30 days"),
                results(
                        report("n1", "/c", "a", 2),
                        report("n2", "", "", 0),
                        report("n3", "/c", "b", 2),
                        report("n4", "/c", "a", 2)));
    }
}
