package org.fulcrum.runtime.job.container;

import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWIPC;
import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWNS;
import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWPID;
import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWUSER;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.platform.JobUser;

/**
 * Creates the namespaces of a job's containers. The first process that needs a namespace creates it, and others join
 * it.
 */
public final class NewNamespaces {
    private static final String ACTION = "joining the namespaces of a container";

    private final Map<Integer, Integer> creatorsByContainer = new HashMap<>();
    private final Map<Integer, Integer> creatorsByUserNamespace = new HashMap<>();

    /**
     * Makes an agent of root a process of the user in the existing namespaces. Returns the flags of clone(2) for the
     * others.
     */
    public long enter(Agent agent, Container container, JobUser user) {
        Integer ofUsers = creatorsByUserNamespace.get(userNamespaceOf(container));
        Integer ofMounts = creatorsByContainer.get(container.firstPid());
        List<Integer> existing = new ArrayList<>();
        if (ofUsers != null) {
            existing.add(open(agent, ofUsers, "user"));
        }
        if (ofMounts != null) {
            existing.add(open(agent, ofMounts, "mnt"));
            if (container.hasOwnIpc()) {
                existing.add(open(agent, ofMounts, "ipc"));
            }
        }
        agent.become(user);
        existing.forEach(namespace -> agent.require(ACTION, Nr.SETNS, namespace, 0));
        return ofMounts != null
                ? 0
                : CLONE_NEWNS
                        | (ofUsers == null ? CLONE_NEWUSER : 0)
                        | (container.hasOwnPids() ? CLONE_NEWPID : 0)
                        | (container.hasOwnIpc() ? CLONE_NEWIPC : 0);
    }

    private static int open(Agent agent, int pid, String kind) {
        return agent.require(ACTION, Nr.OPEN, "/proc/" + pid + "/ns/" + kind, O_RDONLY);
    }

    private static int userNamespaceOf(Container container) {
        return container.userNamespaceOf() == 0 ? container.firstPid() : container.userNamespaceOf();
    }

    /** Follows the creation of a process with the flags of {@link #enter}. */
    public void add(Agent keeper, Container container, int pid, JobUser user) {
        creatorsByContainer.putIfAbsent(container.firstPid(), pid);
        if (creatorsByUserNamespace.putIfAbsent(userNamespaceOf(container), pid) == null) {
            String files = "/proc/" + pid;
            keeper.write(files + "/setgroups", "deny");
            keeper.write(files + "/uid_map", idMap(container.uid(), user.uid()));
            keeper.write(files + "/gid_map", idMap(container.gid(), user.gid()));
        }
    }

    private static String idMap(int inner, int outer) {
        return Integer.toUnsignedString(inner) + " " + Integer.toUnsignedString(outer) + " 1";
    }
}
