package org.fulcrum.runtime.cli.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.jobmanager.JobDrainPlan;
import org.fulcrum.runtime.jobmanager.survey.JobJson;
import org.junit.jupiter.api.Test;

class DrainPlanTableTest {
    @Test
    void planShowsAPartByName() {
        JobDrainPlan.Step part = new JobDrainPlan.Step(
                "j-ap1", "j-a/n2", "", "ann", "sim", "n3", 1, List.of(Reason.note("best", "has room")), 1, false, 0);
        JsonObject plan = JobJson.GSON
                .toJsonTree(new JobDrainPlan("n2", List.of(part), List.of(), List.of(), Map.of(), List.of()))
                .getAsJsonObject();
        plan.add("departures", new JsonArray());
        plan.add("staying", new JsonArray());

        List<String> lines = JobTables.plan(plan);

        assertEquals("j-a/n2", lines.get(1).split(" ")[0]);
        assertEquals("job j-a/n2: note: has room", lines.get(2));
    }
}
