package org.fulcrum.runtime.linux.network;

import static org.fulcrum.runtime.abi.SocketFlags.AF_INET;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_STREAM;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Needs root, for TCP_REPAIR. */
@Tag("lab")
class TcpRepairTest {
    /** The loopback device has an MTU of 65,536 bytes, like IPoIB in connected mode. */
    @Test
    void connectionWithALargeMtuIsRestored() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
                DescriptorPool pool = new DescriptorPool()) {
            int old = NetworkNamespace.ofNode().socket(AF_INET, SOCK_STREAM, 0);
            TcpRepair.connect(
                    old,
                    ints(AF_INET | Integer.reverseBytes(server.getLocalPort()), 0x0100_007f, 0, 0)
                            .array());
            TcpState state = TcpRepair.read(old);
            TcpRepair.begin(old);
            Descriptors.close(old);
            assertTrue(state.terms().segmentBytes() > Short.MAX_VALUE);

            int copy = pool.add(NetworkNamespace.ofNode().socket(AF_INET, SOCK_STREAM, 0));
            TcpRepair.restore(copy, state);

            TcpRepair.write(copy, new byte[] {7}, 0, 1);
            try (Socket peer = server.accept()) {
                peer.setSoTimeout(30_000);
                assertEquals(7, peer.getInputStream().read());
            }
        }
    }
}
