package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Kills the runtime of a node with programs, and reads the losses and events at the other nodes. */
@Tag("lab")
@Tag("runtime.archive")
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class EventsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    @Test
    void deathShowsItsLossesAndARestartTakesBackTheSurvivor() throws IOException {
        try (Lab lab = Lab.up("t-events", 3)) {
            String guest = start(lab, "n1");
            String own = start(lab, "n2");
            lab.fulcrum("n3", "drain", "n2", "--wait", "--reason", "new fan").requireSuccess();
            lab.fulcrum("n3", "undrain", "n2").requireSuccess();
            lab.fulcrum("n1", "migrate", guest, "n2").requireSuccess();
            List<String> moves = List.of(own + " root@n3 false done", guest + " root@n1 false done");
            await(moves, () -> events(lab, "n3", "move", "process", "askedBy", "automatic", "result"));

            NodeRuntime runtime = new NodeRuntime(lab, "n2");
            runtime.kill();
            await(List.of("n2 false", guest + " sleep 600", own + " unreachable"), () -> losses(lab, "n3"));
            await(List.of("n2 lost"), () -> events(lab, "n3", "death", "node", "result"));
            await(
                    List.of(guest),
                    () -> events(lab, "n1", "loss", "process").stream().sorted().toList());
            assertEquals(moves, events(lab, "n1", "move", "process", "askedBy", "automatic", "result"));

            runtime.start("n1", "n3");
            await(List.of("n2 true", guest + " sleep 600"), () -> losses(lab, "n2"));
            await(List.of(guest), () -> events(lab, "n2", "loss", "process"));
            assertTrue(events(lab, "n2", "drain", "detail", "reason").contains("drain n2 new fan"));
        }
    }

    /** Starts a program, and returns its key once its home node reports its command. */
    private static String start(Lab lab, String home) throws IOException {
        // The shell is necessary: nsenter, which enters the node, stops when its own child is stopped.
        Process run = lab.startCommand(home, "sh", "-c", "fulcrum run -- sh -c 'echo $$; exec sleep 600'; exit $?");
        int pid = Integer.parseInt(run.inputReader().readLine());
        await(
                List.of("sleep 600"),
                () -> LabNode.of(lab, home).process(home, pid).map(process -> fields(process, "command")).stream()
                        .toList());
        return home + ":" + pid;
    }

    private static void await(List<String> expected, Supplier<List<String>> actual) {
        Waits.until(expected.toString(), TIMEOUT, () -> actual.get().equals(expected), actual::get);
    }

    private static List<String> events(Lab lab, String node, String kind, String... names) {
        return objects(lab.json(node, "events", "--kind", kind))
                .map(event -> fields(event, names))
                .toList();
    }

    private static List<String> losses(Lab lab, String node) {
        return objects(lab.json(node, "top").getAsJsonObject().get("losses"))
                .flatMap(loss -> Stream.concat(
                        Stream.of(fields(loss, "node", "back")),
                        Stream.concat(
                                objects(loss.get("programs")).map(program -> fields(program, "process", "command")),
                                objects(loss.get("unreachable"))
                                        .map(program -> fields(program, "process") + " unreachable"))))
                .toList();
    }

    private static Stream<JsonObject> objects(JsonElement array) {
        return array.getAsJsonArray().asList().stream().map(JsonElement::getAsJsonObject);
    }

    private static String fields(JsonObject object, String... names) {
        return Stream.of(names).map(name -> object.get(name).getAsString()).collect(Collectors.joining(" "));
    }
}
