package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs a Python script on n1 that orders its own moves with {@code move(node)}, and checks itself with {@code assert}.
 * The script also has {@code libc} and common modules.
 */
final class SelfMovingScript {
    private static final String MOVE = "move ";
    private static final String END = "end of the script";

    private static final String PRELUDE = """
            import ctypes, mmap, os, resource, select, signal, sys, tempfile
            sys.stderr = sys.stdout
            libc = ctypes.CDLL(None, use_errno=True)
            def move(node):
                print("move", os.getpid(), node, flush=True)
                sys.stdin.readline()
            def fork_and_wait(work=lambda: 0):
                child = os.fork()
                if child == 0:
                    os._exit(work())
                return os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
            """;

    private SelfMovingScript() {}

    /** Runs a script. Fails if one of its moves fails, or if it does not reach its end. */
    static void run(Lab lab, String script) throws IOException, InterruptedException {
        String source = PRELUDE + script + "print('" + END + "')";
        Process program = lab.startCommand("n1", "fulcrum", "run", "--no-auto", "--", "/usr/bin/python3", "-c", source);
        try {
            List<String> output = new ArrayList<>();
            for (String line; (line = program.inputReader().readLine()) != null; ) {
                if (line.startsWith(MOVE)) {
                    String[] words = line.split(" ", -1);
                    JsonObject result = LabNode.of(lab, "n1").migrateWhenReady(Integer.parseInt(words[1]), words[2]);
                    assertEquals("moved", result.get("outcome").getAsString(), result::toString);
                    program.outputWriter().append('\n').flush();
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
}
