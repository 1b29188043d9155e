package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;

/** Records the packets that cross the bridge of a lab. */
final class BridgeCapture {
    /** Prints a line when it is ready, and all packets when its input has ended. Fails if it has missed a packet. */
    private static final String RECORDER = """
            import select, socket, struct, sys
            ETH_P_ALL, SO_RCVBUFFORCE, SOL_PACKET, PACKET_STATISTICS = 3, 33, 263, 6
            tap = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ETH_P_ALL))
            tap.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 256 << 20)
            print(flush=True)
            packets = []
            while tap in select.select([tap, sys.stdin], [], [])[0]:
                packet, origin = tap.recvfrom(1 << 17)
                if origin[2] != socket.PACKET_OUTGOING:
                    packets.append(packet)
            sys.stdout.buffer.writelines(packets)
            sys.exit(struct.unpack('II', tap.getsockopt(SOL_PACKET, PACKET_STATISTICS, 8))[1] > 0)
            """;

    private BridgeCapture() {}

    /** Runs an action, and returns the packets with one character per byte. */
    static String during(Lab lab, Runnable action) throws IOException, InterruptedException {
        String bridgePid =
                Files.readString(lab.stateDirectory().resolve("bridge")).split(" ")[0];
        Process recorder = new ProcessBuilder("nsenter", "--net", "--target", bridgePid, "python3", "-c", RECORDER)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            assertEquals('\n', recorder.getInputStream().read());
            action.run();
            recorder.getOutputStream().close();
            byte[] packets = recorder.getInputStream().readAllBytes();
            assertEquals(0, recorder.waitFor(), "the capture is incomplete");
            return new String(packets, StandardCharsets.ISO_8859_1);
        } finally {
            recorder.destroyForcibly();
        }
    }
}
