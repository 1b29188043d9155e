package org.fulcrum.runtime.job.network;

import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWNET;
import static org.fulcrum.runtime.abi.SocketFlags.AF_INET;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_STREAM;
import static org.fulcrum.runtime.abi.SocketFlags.SOL_SOCKET;
import static org.fulcrum.runtime.abi.SocketFlags.SO_SNDTIMEO;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.fulcrum.runtime.linux.agent.SystemCalls.longs;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.network.Devices;
import org.fulcrum.runtime.linux.network.NetworkNamespace;

/**
 * One end of a short-lived tunnel between two nodes. Its packets take the same way through firewalls as those of a job
 * network. Used by one thread.
 */
public final class TrialTunnel implements AutoCloseable {
    private static final String DEVICE = "trial";
    private static final int MTU = 1_200;
    private static final int CLOSED_PORT = 9;
    private static final long TIMEOUT_SECONDS = 4;

    private final Agent caretaker;
    private final NetworkNamespace namespace;
    private final int own;
    private final int other;
    private final int vni = new SecureRandom().nextInt(1, PartNetworks.VNI_COUNT);

    /** Creates the end of the node that asks, or of the node that answers. {@code host} is the address of this node. */
    public TrialTunnel(Agent.Programs programs, InetAddress host, boolean asks) {
        own = asks ? 1 : 2;
        other = asks ? 2 : 1;
        caretaker = Agent.start(programs);
        try (Devices ofNode = new Devices(NetworkNamespace.ofNode())) {
            caretaker.require("creating a network namespace", Nr.UNSHARE, CLONE_NEWNET);
            namespace = new NetworkNamespace(ProcessId.of(caretaker.localPid()));
            ofNode.createTunnel(new Devices.Device(namespace, DEVICE, macOf(own), MTU), vni, host, PartNetworks.PORT);
        } catch (RuntimeException e) {
            caretaker.close();
            throw e;
        }
    }

    private static byte[] macOf(int end) {
        return new byte[] {2, 0, 0, 0, 0, (byte) end};
    }

    /** These addresses exist only inside the tunnel. */
    private static InetAddress addressOf(int end) {
        return InetAddress.ofLiteral("192.0.2." + end);
    }

    /** Returns the number under which this end receives. */
    public int vni() {
        return vni;
    }

    /** Lets this end send to the other end. */
    public void connect(InetAddress otherHost, int otherVni) {
        try (Devices devices = new Devices(namespace)) {
            devices.addAddress(DEVICE, addressOf(own), Integer.SIZE);
            devices.start(DEVICE);
            devices.setTunnelEnd(DEVICE, macOf(other), otherHost, otherVni);
            devices.setRoute(DEVICE, addressOf(own), addressOf(other), macOf(other));
        }
    }

    /** Returns whether packets pass in both directions within 4 s. The other kernel then refuses a connection. */
    public boolean carriesPackets() {
        try (DescriptorPool pool = new DescriptorPool()) {
            int socket = pool.add(namespace.socket(AF_INET, SOCK_STREAM, 0));
            RUNTIME.call(Nr.SETSOCKOPT, socket, SOL_SOCKET, SO_SNDTIMEO, longs(TIMEOUT_SECONDS, 0), 2 * Long.BYTES);
            ByteBuffer peer = ints(AF_INET | CLOSED_PORT << 24, 0, 0, 0)
                    .put(Integer.BYTES, addressOf(other).getAddress());
            return RUNTIME.call(Nr.CONNECT, socket, peer, peer.capacity()) == -Errno.ECONNREFUSED;
        }
    }

    @Override
    public void close() {
        caretaker.close();
    }
}
