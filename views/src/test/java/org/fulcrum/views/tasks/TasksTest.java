package org.fulcrum.views.tasks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Proxy;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.reboot.RebootStage;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.NodeBuilder;
import org.fulcrum.views.Samples;
import org.fulcrum.views.SlurmSamples;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.junit.jupiter.api.Test;

class TasksTest {
    private final List<String> calls = new ArrayList<>();
    private final TaskCommands commands = (TaskCommands) Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {TaskCommands.class},
            (_, method, arguments) -> calls.add(method.getName() + " " + Arrays.toString(arguments)));
    private final Tasks tasks = new Tasks(commands, ZoneOffset.UTC, () -> {});

    private static List<String> steps(Task task) {
        return task.steps().stream()
                .map(step -> step.node() + " " + step.text())
                .toList();
    }

    @Test
    void blockedRebootShowsWhenEachNodeGetsItsTurn() {
        Task reboot = tasks.of(new SlurmSamples().blockedReboot().build()).getFirst();

        assertEquals(
                "0 of 4 nodes are done. Expected end: 04:24, in about 80 min, if a node takes 5 min.", reboot.status());
        assertEquals("n3 waits until 04:04", steps(reboot).get(2));
        assertEquals(Task.State.OBSTACLE, reboot.state());
        assertEquals(1, reboot.steps().getLast().to());
        reboot.actions().forEach(action -> action.callback().run());
        assertEquals(List.of("maintain [[]]", "stopReboot null"), calls);
    }

    @Test
    void rebootShowsThatOneOfItsNodesIsSilent() {
        Task reboot = tasks.of(new SlurmSamples()
                        .silentNodeWithOneProtectedJob()
                        .reboot(1, RebootStage.DONE, RebootStage.EMPTYING)
                        .build())
                .getFirst();

        assertEquals(List.of("n1 done", "n2 not responding"), steps(reboot));
        assertEquals(Task.State.FAILED, reboot.state());
    }

    @Test
    void manyDrainsEndWithTheirNumber() {
        List<Task> found = tasks.of(new SnapshotIndex(new ClusterBuilder()
                .nodes(IntStream.range(0, 7)
                        .mapToObj(i -> new NodeBuilder("n" + i)
                                .availability(Samples.draining(2))
                                .build())
                        .toArray(NodeSnapshot[]::new))
                .build()));

        assertEquals(
                List.of("Drain n0", "Drain n1", "Drain n2", "Drain n3", "and 3 more drains"),
                found.stream().map(Task::title).toList());
        found.getFirst().actions().getLast().callback().run();
        assertEquals(List.of("open [n0]"), calls);
    }
}
