package org.fulcrum.runtime.api.export;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.job.JobName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EventExportTest {

    private static List<ClusterEvent> moveOf(String command) {
        return List.of(new ClusterEvent(
                OffsetDateTime.parse("2026-03-01T12:00+01:00"),
                ClusterEvent.Kind.MOVE,
                "n1",
                "n2",
                Optional.of(new ProcessKey("n1", 7)),
                command,
                "ann",
                "root@n1",
                false,
                "",
                ClusterEvent.Result.DONE,
                "moved",
                List.of(),
                "",
                Optional.of(new JobName("j-a", "slurm/12 render", "bash"))));
    }

    @Test
    void csvHasHeaderZoneAndQuotes() {
        assertEquals(
                "time,kind,node,to,process,command,user,askedBy,automatic,reason,result,detail,job,jobName\r\n"
                        + "2026-03-01T12:00:00.000+01:00,move,n1,n2,n1:7,\"echo \"\"a\"\",b\\nc\",ann,root@n1,false,,"
                        + "done,moved,j-a,slurm/12 render\r\n",
                EventExport.csv(moveOf("echo \"a\",b\nc")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"=1+1", "+1", "-bash", "@SUM(A1)", "  =1"})
    void formulaStaysText(String command) {
        assertTrue(EventExport.csv(moveOf(command)).contains(",n1:7,'" + command + ",ann,"));
    }

    @Test
    void formulaAfterTabOrReturnStaysText() {
        assertTrue(EventExport.csv(moveOf("\t=1")).contains(",\\u0009=1,"));
        assertTrue(EventExport.csv(moveOf("\r=1")).contains(",\\u000d=1,"));
    }

    @Test
    void jsonKeepsValuesAndHidesControlCodes() {
        String command = "a\\n \"b\"\n\u001b[2J<script>\u202e";
        String json = EventExport.json(moveOf(command));

        JsonObject event = JsonParser.parseString(json).getAsJsonArray().get(0).getAsJsonObject();
        assertEquals(command, event.get("command").getAsString());
        assertTrue(event.getAsJsonPrimitive("automatic").isBoolean());
        assertEquals(
                List.of(),
                Stream.of("\u001b", "<", "\u202e").filter(json::contains).toList());
        assertEquals("[]\n", EventExport.json(List.of()));
    }
}
