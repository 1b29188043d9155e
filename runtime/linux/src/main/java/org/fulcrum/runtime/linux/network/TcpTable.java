package org.fulcrum.runtime.linux.network;

import static org.fulcrum.runtime.abi.SocketFlags.TCP_CLOSE_WAIT;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_ESTABLISHED;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_SYN_RECV;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;

/** Reads /proc/net/tcp and /proc/net/tcp6. They also list the connections that no process has. */
public final class TcpTable {
    /**
     * One end.
     *
     * @param unconfirmedBytes what the peer has not confirmed; the end of the stream counts as one byte
     * @param hasDescriptor false if the end is not accepted yet, or is closed already
     * @param isUnanswered whether the end repeats a packet or a probe
     */
    public record Row(
            int port,
            InetAddress peer,
            int peerPort,
            int state,
            long unconfirmedBytes,
            boolean hasDescriptor,
            boolean isUnanswered) {
        /** Returns whether the end is on its way to a call of accept(2). */
        public boolean isNotAccepted() {
            return !hasDescriptor
                    && List.of(TCP_ESTABLISHED, TCP_SYN_RECV, TCP_CLOSE_WAIT).contains(state);
        }
    }

    private TcpTable() {}

    public static List<Row> of(NetworkNamespace namespace) {
        return parse(namespace.table("tcp") + namespace.table("tcp6"));
    }

    static List<Row> parse(String text) {
        return text.lines()
                .map(line -> line.strip().split("[ :]+"))
                .filter(words -> words.length > 13 && !words[0].equals("sl"))
                .map(words -> new Row(
                        Integer.parseInt(words[2], 16),
                        host(words[3]),
                        Integer.parseInt(words[4], 16),
                        Integer.parseInt(words[5], 16),
                        Long.parseLong(words[6], 16),
                        !words[13].equals("0"),
                        Long.parseLong(words[10], 16) + Long.parseLong(words[12]) > 0))
                .toList();
    }

    /** The kernel prints each 4 bytes as a number in the byte order of the machine. */
    private static InetAddress host(String digits) {
        ByteBuffer bytes = struct(digits.length() / 2);
        for (int at = 0; at < digits.length(); at += 2 * Integer.BYTES) {
            bytes.putInt(HexFormat.fromHexDigits(digits, at, at + 2 * Integer.BYTES));
        }
        try {
            return InetAddress.getByAddress(head(bytes, bytes.capacity()));
        } catch (UnknownHostException wrongLength) {
            throw new IllegalArgumentException(wrongLength);
        }
    }
}
