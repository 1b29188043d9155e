package org.fulcrum.runtime.cli.readiness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.readiness.ClusterReadiness;
import org.fulcrum.runtime.api.readiness.JobReadiness;
import org.fulcrum.runtime.api.readiness.NodeReadiness;
import org.fulcrum.runtime.api.readiness.Prospect;
import org.fulcrum.runtime.api.readiness.UnseenNode;
import org.fulcrum.runtime.cli.text.Verb;
import org.junit.jupiter.api.Test;

class ShellOutputTest {
    private static NodeReadiness node(String name) {
        Prospect no = Prospect.of(List.of(Reason.blocker("job-outsider", "n9: {a \"text\"}")));
        return new NodeReadiness(
                name,
                5,
                List.of(new JobReadiness(
                        "slurm/" + name, "ann", 4, 1, true, no, Prospect.unknown("why"), Prospect.of(List.of()))),
                List.of("a limit"));
    }

    private static String json(String name) {
        StringWriter text = new StringWriter();
        Verb.print(new PrintWriter(text), ReadinessJson.write(new ClusterReadiness(List.of(node(name)), List.of())));
        return text.toString();
    }

    private static String prefixed(String label, String text) {
        return text.replaceAll("(?m)^", label + ": ");
    }

    private static ClusterReadiness merge(String text) {
        ShellOutput output = new ShellOutput();
        text.lines().forEach(output::add);
        return output.result();
    }

    private static ClusterReadiness withBothNodes(UnseenNode... unseen) {
        return new ClusterReadiness(List.of(node("n1"), node("n2")), List.of(unseen));
    }

    @Test
    void interleavedLinesOfPdshAreSortedByNode() {
        List<String> first = prefixed("n1", json("n1")).lines().toList();
        List<String> second = prefixed("alias.example", json("n2")).lines().toList();
        StringBuilder text = new StringBuilder("n3: ssh: connect to host n3 port 22: No route to host\r\n");
        for (int i = 0; i < first.size(); i++) {
            text.append(
                    first.get(i) + "\n" + second.get(i) + "\r\n" + (i == 3 ? "n1: Warning: a line of stderr\n" : ""));
        }
        text.append(
                "pdsh@head: n3: ssh exited with exit code 255\npdsh@head: alias.example: ssh exited with exit code 3\n");
        assertEquals(
                withBothNodes(new UnseenNode("n3", "ssh: connect to host n3 port 22: No route to host")),
                merge(text.toString()));
    }

    @Test
    void blocksOfClushNameEachFailedNode() {
        String block = "---------------\n%s\n---------------\n%s";
        String text = block.formatted("n1", json("n1"))
                + block.formatted("n[3-4] (2)", "bash: fulcrum: command not found\n")
                + block.formatted("n2", json("n2"))
                + "clush: n[3-4] (2): exited with exit code 127\nclush: n5: command timeout\n";
        assertEquals(
                withBothNodes(
                        new UnseenNode("n3", "bash: fulcrum: command not found"),
                        new UnseenNode("n4", "bash: fulcrum: command not found"),
                        new UnseenNode("n5", "command timeout")),
                merge(text));
    }

    @Test
    void plainResultsMayFollowEachOtherAndRepeatNodes() {
        assertEquals(withBothNodes(), merge(json("n1") + json("n2").replace("\n", "") + "\n" + json("n1")));
    }

    @Test
    void nodeWithIncompleteResultIsUnseen() {
        for (String damaged : List.of(
                json("n3").substring(0, 300),
                json("n3").replace("\"migrate\"", "\"other\""),
                json("n3").replace("\"surveyFormat\": 1", "\"surveyFormat\": 2"))) {
            assertEquals(
                    withBothNodes(new UnseenNode("n3", "its result is incomplete, or has another format")),
                    merge(prefixed("n3", damaged) + "\n" + json("n1") + json("n2")));
        }
    }

    @Test
    void inputWithoutUsableResultIsRefused() {
        for (String text : List.of(
                "",
                "hello",
                "n1: fulcrum: not found",
                "{}",
                json("n1") + json("n2").substring(0, 300))) {
            assertThrows(IllegalArgumentException.class, () -> merge(text), text);
        }
    }
}
