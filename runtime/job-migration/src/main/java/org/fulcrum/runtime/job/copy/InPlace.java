package org.fulcrum.runtime.job.copy;

import static org.fulcrum.runtime.abi.FileControl.SEEK_END;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;

import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.Holder;
import org.fulcrum.runtime.job.JobScope;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;

/**
 * The facts about a job that is rebuilt on its first home, only to get a guard. Such a job keeps the node's scratch
 * directories and System V objects, and its open files. Records of moves store these fields in this order.
 *
 * @param scratchDirectories the local directories whose files are in the job's images
 * @param callerOutputs the descriptors of callers that share their offsets with the job's output
 * @param crashMillis the time after which the copy has changed no file, if it has died on this node; else 0
 */
public record InPlace(List<String> scratchDirectories, List<CallerOutput> callerOutputs, long crashMillis) {
    /** A descriptor of a process, and the {@link FileStatus#key} of its file. */
    public record CallerOutput(ProcessId process, int number, String file) {}

    /** Returns the facts about a frozen job. */
    public static InPlace of(JobScope scope) {
        List<CallerOutput> outputs = new ArrayList<>();
        for (Holder stream : List.of(new Holder(scope.firstPid(), 1), new Holder(scope.firstPid(), 2))) {
            FileStatus.ofTarget(stream.path())
                    .filter(file -> file.type() == S_IFREG)
                    .ifPresent(file -> ProcessId.lineOf(scope.firstPid())
                            .filter(caller -> caller.pid() != scope.firstPid())
                            .forEach(caller -> Holder.allOf(caller.pid()).stream()
                                    .filter(stream::sharesFileWith)
                                    .forEach(own -> outputs.add(new CallerOutput(caller, own.number(), file.key())))));
        }
        return new InPlace(scope.scratchDirectories(), outputs, 0);
    }

    /** Returns the facts about a copy that has died. */
    public InPlace withCrash(long millis) {
        return new InPlace(scratchDirectories, callerOutputs, millis);
    }

    /**
     * Lets the callers continue behind the output of a job that has restarted. Such a job has had an offset of its own.
     */
    public void skipOutput() {
        for (CallerOutput output : callerOutputs) {
            try (DescriptorPool pool = new DescriptorPool()) {
                int fd = pool.add(Descriptors.copyFromProcess(pool.add(output.process.open()), output.number));
                if (fd >= 0 && FileStatus.of(fd).key().equals(output.file)) {
                    Kernel.call(Nr.LSEEK, fd, 0, SEEK_END);
                }
            }
        }
    }
}
