package org.fulcrum.lab;

import com.google.gson.JsonElement;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;

/**
 * A managed program that does nothing.
 *
 * @param key home node and pid
 * @param caller the command that has started the program, and ends with it
 */
public record IdleProgram(String key, Process caller) {
    /** Starts a program with options of {@code fulcrum run}, and waits until its home node lists it. */
    public static IdleProgram start(Lab lab, String node, String options) throws IOException {
        // The shell is necessary: nsenter, which enters the node, stops when its own child is stopped.
        String script = "cd " + lab.stateDirectory() + "; fulcrum run " + options
                + " -- sh -c 'echo $(hostname):$$; exec sleep 600' </dev/null; exit $?";
        Process caller = lab.startCommand(node, "sh", "-c", script);
        String key = Objects.requireNonNull(caller.inputReader().readLine());
        String[] homeAndPid = key.split(":");
        Waits.until(
                key + " sleeps",
                Duration.ofSeconds(60),
                () -> LabNode.of(lab, node)
                        .process(homeAndPid[0], Integer.parseInt(homeAndPid[1]))
                        .filter(process -> process.get("command").getAsString().equals("sleep 600"))
                        .isPresent());
        return new IdleProgram(key, caller);
    }

    /** Starts a program, and moves it to a host. */
    public static IdleProgram away(Lab lab, String home, String host) throws IOException {
        IdleProgram idle = start(lab, home, "");
        lab.fulcrum(home, "migrate", idle.key(), host).requireSuccess();
        return idle;
    }

    /** Returns the number of bodies that a node hosts. */
    public static int guestsOf(Lab lab, String node) {
        return lab.json(node, "nodes").getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(row -> row.get("self").getAsBoolean())
                .mapToInt(row -> row.get("guests").getAsInt())
                .sum();
    }
}
