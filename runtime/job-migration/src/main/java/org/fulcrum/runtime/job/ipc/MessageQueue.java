package org.fulcrum.runtime.job.ipc;

import static org.fulcrum.runtime.abi.IpcFlags.IPC_NOWAIT;
import static org.fulcrum.runtime.abi.IpcFlags.IPC_RMID;
import static org.fulcrum.runtime.abi.IpcFlags.IPC_SET;
import static org.fulcrum.runtime.abi.IpcFlags.IPC_STAT;
import static org.fulcrum.runtime.abi.IpcFlags.MSG_COPY;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.platform.Numbered;

/**
 * A System V message queue (msgget(2)).
 *
 * @param capacity max size of all messages, in bytes
 * @param messages each as a struct msgbuf, the oldest first
 */
@Numbered(3)
public record MessageQueue(
        @Numbered(1) int id,
        @Numbered(2) int key,
        @Numbered(3) int mode,
        @Numbered(4) long capacity,
        @Numbered(5) List<byte[]> messages)
        implements IpcObject {
    private static final int CAPACITY = 88;

    /** A call of an agent carries at most 64 KiB. The kernel's default limit is 8 KiB. */
    private static final int MAX_MESSAGE_BYTES = 60 << 10;

    /** Leaves the messages in the queue. Returns nothing if the user may not read them, or one is too large. */
    static Optional<MessageQueue> read(UserAgent agent, IpcRow row) {
        int id = row.id("msqid");
        ByteBuffer state = struct(IpcCalls.STATE_BYTES);
        List<byte[]> messages = new ArrayList<>();
        long result = agent.call(Nr.MSGCTL, id, IPC_STAT, state);
        while (result >= 0) {
            ByteBuffer message = struct(Long.BYTES + MAX_MESSAGE_BYTES);
            result = agent.call(Nr.MSGRCV, id, message, MAX_MESSAGE_BYTES, messages.size(), MSG_COPY | IPC_NOWAIT);
            if (result >= 0) {
                messages.add(head(message, Long.BYTES + (int) result));
            }
        }
        return result == -Errno.ENOMSG
                ? Optional.of(new MessageQueue(id, row.id("key"), row.mode(), state.getLong(CAPACITY), messages))
                : Optional.empty();
    }

    @Override
    public void create(Agent keeper, UserAgent agent) {
        IpcCalls.createWithId(keeper, "msg", id, () -> agent.call(Nr.MSGGET, key, IpcCalls.PRIVATE_NEW));
        for (byte[] message : messages) {
            agent.require("filling a System V queue", Nr.MSGSND, id, message, message.length - Long.BYTES, IPC_NOWAIT);
        }
    }

    @Override
    public void finish(UserAgent agent) {
        ByteBuffer settings = IpcCalls.permissions(agent.user(), mode).putLong(CAPACITY, capacity);
        agent.require("setting the size of a System V queue", Nr.MSGCTL, id, IPC_SET, settings);
    }

    @Override
    public void remove(UserAgent agent) {
        agent.call(Nr.MSGCTL, id, IPC_RMID, 0);
    }
}
