package org.fulcrum.runtime.job.examination;

import static org.fulcrum.runtime.abi.StatLayout.S_IFSOCK;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.job.BatchSystem;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.PartLink;
import org.fulcrum.runtime.job.socket.SocketKind;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.network.TcpRepair;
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

    /** Lets the batch system check its programs in a frozen part. */
    static void checkBatchSystem(
            JobInventory inventory, PartLink link, BatchSystem batchSystem, Map<Integer, Registers> mainThreads) {
        batchSystem.checkRestart(
                mainThreads.entrySet().stream()
                        .filter(thread -> inventory.filesByPid().containsKey(thread.getKey()))
                        .map(thread -> new BatchSystem.FrozenProcess(
                                thread.getKey(), thread.getValue(), () -> hasConnection(inventory, thread.getKey())))
                        .toList(),
                link,
                inventory.findings());
    }

    private static boolean hasConnection(JobInventory inventory, int pid) {
        return inventory.filesOf(pid).descriptors().stream()
                .map(entry -> inventory.descriptorOf(entry.openFile()))
                .filter(fd -> FileStatus.of(fd).type() == S_IFSOCK && SocketKind.isTcp(fd))
                .anyMatch(fd -> TcpRepair.leadsTo(fd, (_, _) -> true));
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
