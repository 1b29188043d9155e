package org.fulcrum.runtime.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.fulcrum.runtime.jobmanager.survey.JobJson;
import org.junit.jupiter.api.Test;

class PartTest {
    @Test
    void partOfRelease03OpensFromTheListOfJobs() {
        String stored = """
                {"name":"n1","hostName":"n1","address":"10.0.0.1","prefixBits":24,"device":"eth0","mtu":1500,"processors":2}""";
        assertEquals(new Part("n1", "n1", "10.0.0.1", 24, "eth0", 1500, 2), JobJson.GSON.fromJson(stored, Part.class));
    }
}
