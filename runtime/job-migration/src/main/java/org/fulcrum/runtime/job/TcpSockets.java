package org.fulcrum.runtime.job;

import static org.fulcrum.runtime.abi.SocketFlags.IPPROTO_TCP;
import static org.fulcrum.runtime.abi.SocketFlags.SOL_SOCKET;
import static org.fulcrum.runtime.abi.SocketFlags.SO_PROTOCOL;
import static org.fulcrum.runtime.abi.SocketFlags.SO_REUSEADDR;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.net.RuntimeSockets;
import org.fulcrum.runtime.linux.sys.Descriptors;

/** The TCP sockets of a job's processes, without their express lanes. */
public final class TcpSockets {
    private TcpSockets() {}

    /** Returns copies of the sockets, as descriptors of a pool. */
    public static List<Integer> of(Collection<Integer> members, DescriptorPool pool) {
        List<Integer> sockets = new ArrayList<>();
        for (int pid : members) {
            int process = pool.add(ProcessId.of(pid).open());
            Holder.allOf(pid).stream()
                    .filter(holder -> holder.link().startsWith("socket:"))
                    .map(holder -> pool.add(Descriptors.copyFromProcess(process, holder.number())))
                    .filter(fd ->
                            fd >= 0 && Descriptors.option(fd, SO_PROTOCOL) == IPPROTO_TCP && !RuntimeSockets.isLane(fd))
                    .forEach(sockets::add);
        }
        return sockets;
    }

    /**
     * Must precede the end of an old copy. Otherwise, its closed connections keep the job from its ports on this node
     * for 60 s.
     */
    public static void releasePorts(List<ProcessId> processes) {
        try (DescriptorPool pool = new DescriptorPool()) {
            of(processes.stream().filter(ProcessId::isAlive).map(ProcessId::pid).toList(), pool)
                    .forEach(fd -> Descriptors.setOption(fd, SOL_SOCKET, SO_REUSEADDR, 1));
        }
    }
}
