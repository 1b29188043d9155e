package org.fulcrum.runtime.job;

import java.net.InetAddress;
import java.util.List;
import org.fulcrum.runtime.linux.network.NetworkNamespace;
import org.fulcrum.runtime.linux.network.TcpState;

/** The job network, as the examination of one part sees it. */
public interface PartLink {
    /**
     * Returns the namespace of the part. Its caretaker also has the part's host name, and the mounts of its first home.
     */
    NetworkNamespace namespace();

    /** Returns whether an address and a TCP port belong to another part. */
    boolean isPeer(InetAddress address, int port);

    /** Returns whether {@link #takeWaiting} works with this kernel. */
    boolean canTakeWaiting();

    /**
     * Takes connections out of the queue of a listener of the frozen part. If the part stays, the listener gets them
     * back.
     */
    List<TcpState> takeWaiting(int listener, int count);

    /** Returns what the part knows about the other parts. */
    List<PartRoute> routes();
}
