package org.fulcrum.views.map.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.fulcrum.views.Samples;
import org.junit.jupiter.api.Test;

class LaneTextTest {
    @Test
    void theLocalSiteHasNoPriority() {
        assertEquals("local site", LaneText.priority(Samples.localSite("a")));
        assertEquals("", LaneText.exchangedProcesses(Samples.localSite("a")));
        assertEquals(
                "site a, local site, 2 nodes, 8 CPUs, load 5.00 of 8 CPUs wanted, memory 8.00 of 32.0 GiB",
                LaneText.accessible(Samples.localSite("a")));
    }

    @Test
    void anotherSiteShowsItsStateAndExchangedProcesses() {
        assertEquals(
                "site b, its guests have priority 1 here, detached, 3 left, 2 nodes, 8 CPUs, load 2.00 of 8 CPUs wanted, memory 16.0 of 32.0"
                        + " GiB, 1 guest here, 2 local programs there",
                LaneText.accessible(Samples.site("b", false, 1, 2)));
    }

    @Test
    void aSiteWithoutReportHasNoFigures() {
        assertEquals(
                "site z, no partner, attached, no information yet, 0 guests here, 0 local programs there",
                LaneText.accessible(Samples.siteWithoutReport("z")));
        assertEquals("Local nodes disagree: priority 1 on n1", LaneText.conflict(Samples.siteWithoutReport("z")));
    }
}
