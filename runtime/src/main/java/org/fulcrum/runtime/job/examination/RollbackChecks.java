package org.fulcrum.runtime.job.examination;

import java.util.List;
import java.util.regex.Pattern;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.linux.proc.ProcFs;

/**
 * Finds the programs that would fail after a rollback to this moment. They compare the inode numbers or ctimes of files
 * that the job often removes next, and no rollback can restore these.
 */
final class RollbackChecks {
    private static final Pattern ARCHIVING_OPTION =
            Pattern.compile("-[a-zA-Z&&[^Cf]]*[cru].*|--create|--append|--update");
    private static final Pattern RECURSIVE_OPTION = Pattern.compile("-[a-zA-Z]*[rR].*|--recursive");

    private RollbackChecks() {}

    static void check(JobInventory inventory) {
        for (int pid : inventory.filesByPid().keySet()) {
            List<String> words = List.of(ProcFs.text(pid, "cmdline").orElse("").split("\0", -1));
            if (comparesFiles(ProcFs.text(pid, "comm").orElse("").strip(), words.subList(1, words.size()))) {
                inventory
                        .findings()
                        .block(
                                Obstacle.BUSY,
                                pid,
                                "it walks through files, and would notice their rollback; a checkpoint is possible when it has finished");
            }
        }
    }

    static boolean comparesFiles(String program, List<String> arguments) {
        return switch (program) {
            // The first option of tar needs no dash.
            case "tar", "gtar" ->
                arguments.stream().anyMatch(ARCHIVING_OPTION.asMatchPredicate())
                        || !arguments.isEmpty() && arguments.getFirst().matches("[a-zA-Z]*[cru][a-zA-Z]*");
            case "rm" -> arguments.stream().anyMatch(RECURSIVE_OPTION.asMatchPredicate());
            case "find" -> arguments.contains("-delete");
            default -> false;
        };
    }
}
