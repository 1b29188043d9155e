package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Runs a Python script on n1 that orders its own moves with {@code move(node)}, and checks itself with {@code assert}.
 * {@code blockers(node)} returns the texts of a refusal, and {@code homecoming_cause()} why the script came home. The
 * script also has {@code forwarded_calls()}, {@code libc} and common modules.
 */
public final class SelfMovingScript {
    private static final String MOVE = "move ";
    private static final String END = "end of the script";

    private static final String PRELUDE = """
            import ctypes, mmap, os, resource, select, signal, sys, tempfile, time
            sys.stderr = sys.stdout
            libc = ctypes.CDLL(None, use_errno=True)
            def move(node, verb="move"):
                print(verb, os.environ.get("OWN_PID") or os.getpid(), node, flush=True)
                return sys.stdin.readline().strip()
            def blockers(node):
                return move(node, "explain").split("|")[:-1]
            def homecoming_cause():
                return move("-", "cause")
            def forwarded_calls():
                return int(move("-", "calls"))
            def until(condition):
                deadline = time.monotonic() + 30
                while not condition():
                    assert time.monotonic() < deadline
                    time.sleep(0.01)
            def fork_and_wait(work=lambda: 0):
                child = os.fork()
                if child == 0:
                    os._exit(work())
                return os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
            """;

    private SelfMovingScript() {}

    /** Runs a script. Fails if one of its moves fails, or if it does not reach its end. */
    public static void run(Lab lab, String script) throws IOException, InterruptedException {
        run(lab, List.of(), script);
    }

    /** Runs a script below a command such as unshare(1). In a PID namespace, OWN_PID must be its pid on the node. */
    public static void run(Lab lab, List<String> wrapper, String script) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("fulcrum", "run", "--no-auto", "--"));
        command.addAll(wrapper);
        command.addAll(List.of("/usr/bin/python3", "-c", PRELUDE + script + "print('" + END + "')"));
        Process program = lab.startCommand("n1", command.toArray(String[]::new));
        try {
            List<String> output = new ArrayList<>();
            for (String line; (line = program.inputReader().readLine()) != null; ) {
                if (line.startsWith(MOVE)) {
                    String[] words = line.split(" ", -1);
                    if (!wrapper.isEmpty()) {
                        LabNode.of(lab, "n1")
                                .adopt(Integer.parseInt(words[1])); // the node finds children only after a delay
                    }
                    JsonObject result = LabNode.of(lab, "n1").migrateWhenReady(Integer.parseInt(words[1]), words[2]);
                    assertEquals("moved", result.get("outcome").getAsString(), result::toString);
                    program.outputWriter().append('\n').flush();
                } else if (line.startsWith("explain ") || line.startsWith("cause ") || line.startsWith("calls ")) {
                    program.outputWriter()
                            .append(describe(LabNode.of(lab, "n1"), line.split(" ", -1)))
                            .append('\n')
                            .flush();
                } else {
                    output.add(line);
                }
            }
            assertEquals(List.of(END), output);
            assertEquals(0, program.waitFor());
        } finally {
            program.destroy();
        }
    }

    private static String describe(LabNode home, String[] request) {
        int pid = Integer.parseInt(request[1]);
        if (!request[0].equals("explain")) {
            String key = request[0].equals("cause") ? "lastHomecomingCause" : "forwardedCalls";
            return home.processes().stream()
                    .filter(p -> p.get("pid").getAsInt() == pid
                            && p.has(key)
                            && !p.get(key).isJsonNull())
                    .map(p -> p.get(key).getAsString())
                    .collect(Collectors.joining());
        }
        return home.explain(pid, request[2]).getAsJsonArray("reasons").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(reason -> reason.get("severity").getAsString().equals("BLOCKER"))
                .map(reason -> reason.get("text").getAsString() + "|")
                .collect(Collectors.joining());
    }
}
