package org.fulcrum.runtime.slurm;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.fulcrum.runtime.job.Part;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how an allocation becomes the parts of a job. */
class InnerSlurmTest {
    private static List<Part> allocate(String processors, Map<String, String> settings) {
        List<Part> parts = IntStream.rangeClosed(1, 3)
                .mapToObj(i -> new Part("n" + i, "n" + i, "10.0.0." + i, 24, "eth0", 1500, 64))
                .toList();
        return new InnerSlurm(new SlurmSettings(settings), 2411, "")
                .allocate(parts, InnerSlurm.processorsPerNode(processors));
    }

    @Test
    void eachNodeOfTheNextAllocationFitsTheLargestPart() {
        List<Part> parts = allocate("1(x2),7", Map.of());
        assertEquals(
                List.of(1, 1, 7), parts.stream().map(Part::allocatedProcessors).toList());
        SlurmJob job = SlurmJob.of(Map.of("NumNodes", "3", "NumCPUs", "9"));
        assertEquals(7, job.withRoomFor(parts).demands().perNode().processors());
    }

    @ParameterizedTest
    @CsvSource({"2205, cgroup/v1", "2311, cgroup/v1", "2405, disabled"})
    void innerDaemonsGetACgroupPluginThatTheirReleaseHas(int release, String plugin) {
        assertEquals(plugin, InnerSlurm.cgroupPlugin(release));
    }

    @Test
    void onlyTheNodesOfSlurmsServicesKeepPortsForTheSite() {
        List<Part> parts = allocate(
                "1(x3)",
                Map.of(
                        "SlurmctldHost[0]", "10.0.1.1(10.0.0.1)",
                        "SlurmctldPort", "6820-6821",
                        "AccountingStorageHost", "10.0.0.3",
                        "AccountingStoragePort", "6819"));
        assertEquals(
                List.of(List.of(6820, 6821), List.of(), List.of(6819)),
                parts.stream().map(Part::sitePorts).toList());
    }
}
