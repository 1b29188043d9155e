package org.fulcrum.runtime.cli.readiness;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import org.fulcrum.runtime.cli.text.CommandException;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.input.InvalidLineException;
import org.fulcrum.runtime.input.file.TextFile;
import org.fulcrum.runtime.linux.sys.ChildProcesses;
import org.fulcrum.runtime.slurm.history.AccountingReader;

/** Reads the accounting for {@code fulcrum survey --history}. */
final class HistorySources {
    private HistorySources() {}

    /** Reads saved outputs; {@code -} is the standard input. */
    static AccountingReader readFiles(List<String> files) {
        AccountingReader reader = new AccountingReader(ZoneId.systemDefault());
        for (String file : files) {
            String name = file.equals("-") ? "the standard input" : file;
            try (InputStream in = file.equals("-") ? System.in : Files.newInputStream(Path.of(file))) {
                reader.read(in);
            } catch (IOException e) {
                throw CommandException.usage("cannot read " + name + ": " + TextFile.cause(e));
            } catch (InvalidLineException e) {
                throw new CommandException(ExitStatus.REFUSED, e.messageIn(name));
            }
        }
        return reader;
    }

    /** Asks Slurm for the jobs of all users in the latest period. The errors of sacct appear as they are. */
    static AccountingReader askSlurm(Duration period) {
        if (ChildProcesses.find("sacct").isEmpty()) {
            throw new CommandException(
                    ExitStatus.REFUSED,
                    "this machine has no sacct; name a file with the output of `" + String.join(" ", command(period))
                            + "`");
        }
        ProcessBuilder builder = new ProcessBuilder(command(period)).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().keySet().removeIf(name -> name.startsWith("SACCT_"));
        builder.environment().put("SLURM_TIME_FORMAT", "%s");
        AccountingReader reader = new AccountingReader(ZoneId.systemDefault());
        try {
            Process sacct = ChildProcesses.start(builder);
            String failure = "";
            try (InputStream in = sacct.getInputStream()) {
                reader.read(in);
            } catch (InvalidLineException e) {
                failure = e.getMessage();
            }
            int status = sacct.onExit().join().exitValue();
            if (status != 0 || !failure.isEmpty()) {
                throw new IOException(failure.isEmpty() ? "it has ended with status " + status : failure);
            }
            return reader;
        } catch (IOException e) {
            throw new CommandException(ExitStatus.REFUSED, "cannot read the accounting with sacct: " + e.getMessage());
        }
    }

    private static List<String> command(Duration period) {
        return List.of(
                "sacct",
                "--allusers",
                "--allocations",
                "--duplicates",
                "--parsable2",
                "--starttime=now-" + Math.max(1, period.toMinutes()) + "minutes",
                "--endtime=now",
                "--format=" + AccountingReader.FORMAT);
    }
}
