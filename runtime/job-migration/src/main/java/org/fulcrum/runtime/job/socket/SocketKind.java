package org.fulcrum.runtime.job.socket;

import static org.fulcrum.runtime.abi.SocketFlags.AF_INET;
import static org.fulcrum.runtime.abi.SocketFlags.AF_INET6;
import static org.fulcrum.runtime.abi.SocketFlags.AF_NETLINK;
import static org.fulcrum.runtime.abi.SocketFlags.AF_UNIX;
import static org.fulcrum.runtime.abi.SocketFlags.IPPROTO_IP;
import static org.fulcrum.runtime.abi.SocketFlags.IPPROTO_IPV6;
import static org.fulcrum.runtime.abi.SocketFlags.IPPROTO_TCP;
import static org.fulcrum.runtime.abi.SocketFlags.IPPROTO_UDP;
import static org.fulcrum.runtime.abi.SocketFlags.IPV6_RECVPKTINFO;
import static org.fulcrum.runtime.abi.SocketFlags.IPV6_TCLASS;
import static org.fulcrum.runtime.abi.SocketFlags.IPV6_V6ONLY;
import static org.fulcrum.runtime.abi.SocketFlags.IP_MULTICAST_LOOP;
import static org.fulcrum.runtime.abi.SocketFlags.IP_MULTICAST_TTL;
import static org.fulcrum.runtime.abi.SocketFlags.IP_PKTINFO;
import static org.fulcrum.runtime.abi.SocketFlags.IP_RECVERR;
import static org.fulcrum.runtime.abi.SocketFlags.IP_TOS;
import static org.fulcrum.runtime.abi.SocketFlags.IP_TTL;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_DGRAM;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_STREAM;
import static org.fulcrum.runtime.abi.SocketFlags.SOL_NETLINK;
import static org.fulcrum.runtime.abi.SocketFlags.SOL_SOCKET;
import static org.fulcrum.runtime.abi.SocketFlags.SO_BROADCAST;
import static org.fulcrum.runtime.abi.SocketFlags.SO_DOMAIN;
import static org.fulcrum.runtime.abi.SocketFlags.SO_KEEPALIVE;
import static org.fulcrum.runtime.abi.SocketFlags.SO_LINGER;
import static org.fulcrum.runtime.abi.SocketFlags.SO_PASSCRED;
import static org.fulcrum.runtime.abi.SocketFlags.SO_PROTOCOL;
import static org.fulcrum.runtime.abi.SocketFlags.SO_RCVBUF;
import static org.fulcrum.runtime.abi.SocketFlags.SO_RCVLOWAT;
import static org.fulcrum.runtime.abi.SocketFlags.SO_RCVTIMEO;
import static org.fulcrum.runtime.abi.SocketFlags.SO_REUSEADDR;
import static org.fulcrum.runtime.abi.SocketFlags.SO_REUSEPORT;
import static org.fulcrum.runtime.abi.SocketFlags.SO_SNDBUF;
import static org.fulcrum.runtime.abi.SocketFlags.SO_SNDTIMEO;
import static org.fulcrum.runtime.abi.SocketFlags.SO_TIMESTAMP;
import static org.fulcrum.runtime.abi.SocketFlags.SO_TYPE;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_KEEPCNT;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_KEEPIDLE;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_KEEPINTVL;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_NODELAY;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_USER_TIMEOUT;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.platform.Numbered;

/** The arguments of socket(2), and the options of a socket. */
public record SocketKind(
        @Numbered(1) int domain,
        @Numbered(2) int type,
        @Numbered(3) List<Option> options) {

    private static final int OPTION_BYTES = 16;
    private static final Map<Integer, List<Integer>> OPTIONS_BY_LEVEL = Map.of(
            SOL_SOCKET,
                    List.of(
                            SO_REUSEADDR,
                            SO_REUSEPORT,
                            SO_KEEPALIVE,
                            SO_LINGER,
                            SO_PASSCRED,
                            SO_RCVLOWAT,
                            SO_RCVTIMEO,
                            SO_SNDTIMEO,
                            SO_SNDBUF),
            IPPROTO_IP, List.of(IP_TOS),
            IPPROTO_TCP, List.of(TCP_NODELAY, TCP_KEEPIDLE, TCP_KEEPINTVL, TCP_KEEPCNT, TCP_USER_TIMEOUT),
            IPPROTO_IPV6, List.of(IPV6_V6ONLY, IPV6_TCLASS));
    private static final Map<Integer, List<Integer>> OPTIONS_OF_UDP = Map.of(
            SOL_SOCKET, List.of(SO_BROADCAST, SO_TIMESTAMP, SO_RCVBUF),
            IPPROTO_IP, List.of(IP_TTL, IP_PKTINFO, IP_RECVERR, IP_MULTICAST_TTL, IP_MULTICAST_LOOP),
            IPPROTO_IPV6, List.of(IPV6_RECVPKTINFO));

    /** NETLINK_PKTINFO, NETLINK_NO_ENOBUFS, NETLINK_CAP_ACK, NETLINK_EXT_ACK and NETLINK_GET_STRICT_CHK. */
    private static final Map<Integer, List<Integer>> OPTIONS_OF_NETLINK =
            Map.of(SOL_NETLINK, List.of(3, 5, 10, 11, 12));

    /** The arguments of setsockopt(2). */
    public record Option(
            @Numbered(1) int level,
            @Numbered(2) int name,
            @Numbered(3) byte[] value) {}

    public static SocketKind read(int fd) {
        List<Option> options = new ArrayList<>();
        addOptions(fd, OPTIONS_BY_LEVEL, options);
        if (isUdp(fd)) {
            addOptions(fd, OPTIONS_OF_UDP, options);
        } else if (Descriptors.option(fd, SO_DOMAIN) == AF_NETLINK) {
            addOptions(fd, OPTIONS_OF_NETLINK, options);
        }
        return new SocketKind(Descriptors.option(fd, SO_DOMAIN), Descriptors.option(fd, SO_TYPE), options);
    }

    private static void addOptions(int fd, Map<Integer, List<Integer>> namesByLevel, List<Option> options) {
        namesByLevel.forEach((level, names) -> names.forEach(name -> {
            ByteBuffer value = struct(OPTION_BYTES);
            ByteBuffer length = ints(OPTION_BYTES);
            if (RUNTIME.call(Nr.GETSOCKOPT, fd, level, name, value, length) == 0) {
                options.add(new Option(level, name, head(value, length.getInt(0))));
            }
        }));
    }

    public static boolean isTcp(int fd) {
        return Descriptors.option(fd, SO_PROTOCOL) == IPPROTO_TCP && Descriptors.option(fd, SO_TYPE) == SOCK_STREAM;
    }

    public static boolean isUdp(int fd) {
        return Descriptors.option(fd, SO_PROTOCOL) == IPPROTO_UDP
                && Descriptors.option(fd, SO_TYPE) == SOCK_DGRAM
                && List.of(AF_INET, AF_INET6).contains(Descriptors.option(fd, SO_DOMAIN));
    }

    /** Sets the options. TCP adapts the sizes of its buffers itself, and the kernel doubles a given size. */
    public void apply(int fd) {
        for (Option option : options) {
            if (option.level != SOL_SOCKET || option.name != SO_SNDBUF && option.name != SO_RCVBUF) {
                RUNTIME.call(Nr.SETSOCKOPT, fd, option.level, option.name, option.value, option.value.length);
            } else if (domain == AF_UNIX || type == SOCK_DGRAM) {
                Descriptors.setOption(
                        fd,
                        SOL_SOCKET,
                        option.name,
                        ByteBuffer.wrap(option.value)
                                        .order(ByteOrder.LITTLE_ENDIAN)
                                        .getInt()
                                / 2);
            }
        }
    }
}
