package org.fulcrum.runtime.job.examination;

import static org.fulcrum.runtime.abi.StatLayout.S_IFSOCK;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.job.BatchSystem;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.PartLink;
import org.fulcrum.runtime.job.holding.DirectoryListing;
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

    private RollbackChecks() {}

    static void check(JobInventory inventory, FileTarget target) {
        for (int pid : inventory.filesByPid().keySet()) {
            List<String> words = List.of(ProcFs.text(pid, "cmdline").orElse("").split("\0", -1));
            String program = ProcFs.text(pid, "comm").orElse("").strip();
            List<String> arguments = words.subList(1, words.size());
            boolean walks = walksTree(program, arguments, hasOpenDirectory(inventory, pid));
            if (comparesFiles(program, arguments) || walks && target.canWait()) {
                inventory
                        .findings()
                        .block(
                                Obstacle.BUSY,
                                pid,
                                "it walks through files, and would notice their rollback; a checkpoint is possible when it has finished");
            } else if (walks) {
                inventory
                        .findings()
                        .warn(
                                Obstacle.CHANGED_FILE,
                                pid,
                                "it walks through directories, and can fail or skip files if the job has removed them since the checkpoint");
            }
        }
    }

    private static boolean hasOpenDirectory(JobInventory inventory, int pid) {
        return inventory.filesOf(pid).descriptors().stream()
                .anyMatch(entry -> inventory.openFiles().get(entry.openFile()).content() instanceof DirectoryListing);
    }

    /**
     * Returns whether a program remembers the inode numbers of the directories above its position. It may run for as
     * long as the job, as {@code find -exec} does, so checkpoints cannot always wait for it.
     */
    static boolean walksTree(String program, List<String> arguments, boolean hasOpenDirectory) {
        return switch (program) {
            case "find", "bfs", "du" -> true;
            case "chmod", "chown", "chgrp", "grep" -> hasOpenDirectory;
            case "cp" -> isRecursive(arguments, "rRa") || arguments.contains("--archive");
            case "diff" -> isRecursive(arguments, "r");
            case "ls" -> isRecursive(arguments, "R");
            default -> false;
        };
    }

    private static boolean isRecursive(List<String> arguments, String letters) {
        return arguments.stream().anyMatch(word -> word.matches("-[a-zA-Z]*[" + letters + "].*|--recursive"));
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
            case "rm" -> isRecursive(arguments, "rR");
            case "find" -> arguments.contains("-delete");
            default -> false;
        };
    }
}
