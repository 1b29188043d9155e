package org.fulcrum.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.function.Function;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.manual.Instructions.Step;

/**
 * Runs the steps of a page in a lab, in a directory that all nodes share. The user of the page is games, whose files no
 * other test leaves in /tmp.
 */
final class LabShell implements Function<Step, String> {
    private final Lab lab;
    private final Path directory;

    LabShell(Lab lab, Instructions page) throws IOException {
        this.lab = lab;
        directory = Files.createTempDirectory(lab.stateDirectory(), "manual");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        page.replace("ann", "games");
        writeProgram(
                "simulate", "#!/usr/bin/perl\nselect undef, undef, undef, 0.1 until -e 'end';\nprint qq(42\\n);\n");
    }

    void writeProgram(String name, String text) throws IOException {
        Files.setPosixFilePermissions(
                Files.writeString(directory.resolve(name), text), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** Lets all runs of {@code ./simulate} end. */
    void endSimulations() throws IOException {
        Files.writeString(directory.resolve("end"), "");
    }

    String run(String node, boolean asRoot, String commands) {
        String user = asRoot ? "" : "setpriv --reuid=games --regid=games --clear-groups";
        return lab.exec(
                        node,
                        "sh",
                        "-c",
                        "cd $0; exec " + user + " setsid -w bash -ec \"$1\" </dev/null 2>&1",
                        directory.toString(),
                        commands)
                .requireSuccess();
    }

    @Override
    public String apply(Step step) {
        if (!step.commands().matches("poweroff|reboot")) {
            return run(step.place(), step.isOfRoot(), step.commands());
        }
        NodeRuntime runtime = new NodeRuntime(lab, step.place());
        runtime.terminate();
        runtime.awaitEnd();
        lab.off(step.place());
        if (step.commands().equals("reboot")) {
            lab.on(step.place());
        }
        return "";
    }
}
