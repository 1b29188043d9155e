package org.fulcrum.runtime.job.ipc;

import static org.fulcrum.runtime.abi.FileControl.KCMP_SYSVSEM;
import static org.fulcrum.runtime.abi.IpcFlags.GETALL;
import static org.fulcrum.runtime.abi.IpcFlags.GETPID;
import static org.fulcrum.runtime.abi.IpcFlags.IPC_RMID;
import static org.fulcrum.runtime.abi.IpcFlags.IPC_SET;
import static org.fulcrum.runtime.abi.IpcFlags.SETALL;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.Numbered;

/**
 * A set of System V semaphores (semget(2)).
 *
 * @param values one unsigned short per semaphore
 */
@Numbered(2)
public record SemaphoreSet(
        @Numbered(1) int id,
        @Numbered(2) int key,
        @Numbered(3) int mode,
        @Numbered(4) byte[] values) implements IpcObject {
    private static final int MAX_CHECKED = 64;

    /** Returns nothing if the user may not read the set. */
    static Optional<SemaphoreSet> read(UserAgent agent, IpcRow row) {
        ByteBuffer values = struct(row.id("nsems") * Short.BYTES);
        return agent.call(Nr.SEMCTL, row.id("semid"), 0, GETALL, values) == 0
                ? Optional.of(
                        new SemaphoreSet(row.id("semid"), row.id("key"), row.mode(), head(values, values.capacity())))
                : Optional.empty();
    }

    static List<Integer> lastUsers(UserAgent agent, IpcRow row) {
        return IntStream.range(0, Math.min(row.id("nsems"), MAX_CHECKED))
                .mapToObj(i -> (int) agent.call(Nr.SEMCTL, row.id("semid"), i, GETPID))
                .toList();
    }

    /** Returns whether a process has used SEM_UNDO, or has created a thread. No call shows more. */
    static boolean mayHaveAdjustments(int pid, UserAgent agent) {
        return Kernel.call(Nr.KCMP, pid, agent.localPid(), KCMP_SYSVSEM, 0) > 0;
    }

    @Override
    public void create(Agent keeper, UserAgent agent) {
        IpcCalls.createWithId(
                keeper, "sem", id, () -> agent.call(Nr.SEMGET, key, values.length / Short.BYTES, IpcCalls.PRIVATE_NEW));
        agent.require("setting System V semaphores", Nr.SEMCTL, id, 0, SETALL, values);
    }

    @Override
    public void finish(UserAgent agent) {
        agent.require(
                "setting the permissions of System V semaphores",
                Nr.SEMCTL,
                id,
                0,
                IPC_SET,
                IpcCalls.permissions(agent.user(), mode));
    }

    @Override
    public void remove(UserAgent agent) {
        agent.call(Nr.SEMCTL, id, 0, IPC_RMID, 0);
    }
}
