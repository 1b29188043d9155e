package org.fulcrum.runtime.cluster.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.mpi.MpiJobId;
import org.fulcrum.runtime.api.mpi.RankOwnership;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.api.request.JsonText;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.api.request.PartStep;
import org.fulcrum.runtime.api.request.ProcessRequest;
import org.fulcrum.runtime.api.request.RebootRequest;
import org.fulcrum.runtime.api.request.Request;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestJsonTest {
    private static final Path GOLDEN = Path.of("src/test/resources/wire/requests.jsonl");

    private static String refusalOf(String json) {
        OperatorException refused = assertThrows(OperatorException.class, () -> RequestJson.read(json));
        assertEquals("bad-request", refused.code());
        return String.valueOf(refused.getMessage());
    }

    @Test
    void eachKindHasASampleAndAUniqueName() {
        assertEquals(
                KindForm.kindsOf(Request.class)
                        .map(Class::getSimpleName)
                        .sorted()
                        .toList(),
                RequestSamples.all().stream()
                        .map(request -> request.getClass().getSimpleName())
                        .distinct()
                        .sorted()
                        .toList());
    }

    /** The file only grows: nodes of other releases send these lines. */
    @Test
    void requestsKeepTheirJson() throws Exception {
        List<Request<?>> stored = new ArrayList<>();
        for (String line : Files.readAllLines(GOLDEN)) {
            stored.add(RequestJson.read(line));
        }
        for (Request<?> sample : RequestSamples.all()) {
            assertEquals(sample, RequestJson.read(RequestJson.write(sample)));
            assertTrue(stored.contains(sample), () -> "add this line: " + RequestJson.write(sample));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"Teleport":{}}                                                | does not know Teleport
            {"CancelMove":{"pid":7,"gently":true}}                         | does not understand gently
            {"ExplainProcess":{"pid":7,"to":[{"Best":{"gpus":2}}]}}        | does not understand gpus
            {"ExplainProcess":{"pid":7,"to":[null]}}                       | does not understand to
            {"ChangeAvailability":{"order":"MELT","reason":""}}            | order is missing
            {"Readiness":{"sharedDirectories":[null]}}                     | sharedDirectories is missing
            {"PartStep":{"job":"j-a"}}                                     | action is missing
            {"StartReboot":{"order":{"nodes":[],"atOnce":1,"reason":""}}}  | a reboot takes 1 to 2000 nodes
            null                                                           | the request is missing
            """)
    void requestThatIsNotFullyUnderstoodIsRefusedWithItsCause(String json, String cause) {
        String text = refusalOf(json);
        assertTrue(text.endsWith(cause), text);
    }

    @Test
    void unsetOptionOfALaterReleaseIsAccepted() throws OperatorException {
        assertEquals(
                new ProcessRequest.CancelMove(7), RequestJson.read("{CancelMove: {pid: 7, gently: false, tags: []}}"));
    }

    @Test
    void resultGetsTheTypeOfItsRequest() throws OperatorException {
        List<ProcessKey> keys = List.of(new ProcessKey("n1", 7));
        MoveResult moved = new MoveResult.Moved(new MoveCost("n1", "n2", 1, 2, 3));

        assertEquals(keys, RequestJson.readResult(new NodeRequest.PlanForbid("n2"), RequestJson.writeResult(keys)));
        assertEquals(
                moved,
                RequestJson.readResult(
                        PartStep.ofStored("j-a", new JobAction.Checkpoint()), RequestJson.writeResult(moved)));
        assertEquals(new JsonText("{}"), RequestJson.readResult(new RebootRequest.ShowReboot(true), "{}"));
    }

    @Test
    void answerOfAPlannerKeepsItsCosts() throws OperatorException {
        var request = new NodeRequest.ReportRanks(new MpiJobId("n1:7:9", 1000, 4), List.of());
        RankOwnership answer = new RankOwnership(true, Map.of("n1:7", 1.5));
        assertEquals(answer, RequestJson.readResult(request, RequestJson.writeResult(answer)));
    }

    @Test
    void incompleteResultIsAWrongAnswer() {
        assertEquals(
                "wrong-answer",
                assertThrows(
                                OperatorException.class,
                                () -> RequestJson.readResult(new NodeRequest.ShowAccess(), "{user: 'ann'}"))
                        .code());
    }
}
