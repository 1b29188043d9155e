package org.fulcrum.runtime.abi;

/** Kinds, options and flags of sockets (socket(7), tcp(7), unix(7), send(2), recv(2)). */
public final class SocketFlags {
    public static final int SIOCGIFCONF = 0x8912;

    public static final int AF_UNIX = 1;
    public static final int AF_INET = 2;
    public static final int AF_INET6 = 10;

    public static final int IPPROTO_TCP = 6;

    public static final int MSG_OOB = 1;
    public static final int MSG_PEEK = 2;
    public static final int MSG_TRUNC = 0x20;
    public static final int MSG_DONTWAIT = 0x40;
    public static final int MSG_WAITALL = 0x100;
    public static final int MSG_ERRQUEUE = 0x2000;
    public static final int MSG_NOSIGNAL = 0x4000;
    public static final int MSG_MORE = 0x8000;
    public static final int MSG_WAITFORONE = 0x10000;
    public static final int MSG_ZEROCOPY = 0x400_0000;
    public static final int MSG_CMSG_CLOEXEC = 0x40000000;

    public static final int SCM_RIGHTS = 1;

    public static final int SHUT_WR = 1;
    public static final int SHUT_RDWR = 2;

    public static final int SO_REUSEADDR = 2;
    public static final int SO_TYPE = 3;
    public static final int SO_ERROR = 4;
    public static final int SO_SNDBUF = 7;
    public static final int SO_KEEPALIVE = 9;
    public static final int SO_PEERCRED = 17;
    public static final int SO_RCVLOWAT = 18;
    public static final int SO_RCVTIMEO = 20;
    public static final int SO_SNDTIMEO = 21;
    public static final int SO_ATTACH_FILTER = 26;
    public static final int SO_PROTOCOL = 38;
    public static final int SO_DOMAIN = 39;
    public static final int SO_ATTACH_REUSEPORT_CBPF = 51;

    public static final int SOCK_STREAM = 1;
    public static final int SOCK_DGRAM = 2;
    public static final int SOCK_SEQPACKET = 5;
    public static final int SOCK_CLOEXEC = 0x80000;
    public static final int SOCK_STREAM_CLOEXEC = 1 | 0x80000;
    public static final int SOCK_SEQPACKET_CLOEXEC = 5 | 0x80000;

    public static final int SOL_SOCKET = 1;
    public static final int SOL_NETLINK = 270;

    public static final int TCP_NODELAY = 1;
    public static final int TCP_KEEPIDLE = 4;
    public static final int TCP_KEEPINTVL = 5;
    public static final int TCP_USER_TIMEOUT = 18;
    public static final int TCP_ZEROCOPY_RECEIVE = 35;
    public static final int AF_NETLINK = 16;
    public static final int NETLINK_SOCK_DIAG = 4;
    public static final int SOCK_DIAG_BY_FAMILY = 20;
    public static final int SO_LINGER = 13;
    public static final int SO_REUSEPORT = 15;
    public static final int SO_PASSCRED = 16;
    public static final int IPPROTO_IPV6 = 41;
    public static final int IPV6_V6ONLY = 26;
    public static final int TCP_INFO = 11;
    public static final int TCP_QUICKACK = 12;
    public static final int SIOCOUTQ = 0x5411;
    public static final int TCP_ESTABLISHED = 1;
    public static final int TCP_SYN_RECV = 3;
    public static final int TCP_FIN_WAIT2 = 5;
    public static final int TCP_CLOSE = 7;
    public static final int TCP_CLOSE_WAIT = 8;
    public static final int TCP_LISTEN = 10;

    private SocketFlags() {}

    /** Level of the options of IPv4. */
    public static final int IPPROTO_IP = 0;

    /** Option of IPv4: the type of service. */
    public static final int IP_TOS = 1;

    /** Option of IPv6: the traffic class. */
    public static final int IPV6_TCLASS = 67;

    /** Option of TCP: the number of unanswered probes that end a connection. */
    public static final int TCP_KEEPCNT = 6;

    /** Allows datagrams to a broadcast address. */
    public static final int SO_BROADCAST = 6;

    /** Size of the receive buffer. */
    public static final int SO_RCVBUF = 8;

    /** Sets the size of the receive buffer beyond the limit for users. */
    public static final int SO_RCVBUFFORCE = 33;

    /** Offset at which MSG_PEEK reads next; -1 if it always reads from the start. */
    public static final int SO_PEEK_OFF = 42;

    /** Whether the kernel keeps the sizes of the buffers as they were set (Linux 5.14). */
    public static final int SO_BUF_LOCK = 72;

    /** Max window that a socket announces. */
    public static final int TCP_WINDOW_CLAMP = 10;

    /** Max bytes of a segment. */
    public static final int TCP_MAXSEG = 2;

    /** Switches the repair of a connection on or off. */
    public static final int TCP_REPAIR = 19;

    /** Selects the queue for a repair. */
    public static final int TCP_REPAIR_QUEUE = 20;

    /** Sequence number of the selected queue. */
    public static final int TCP_QUEUE_SEQ = 21;

    /** Sets the options that both ends have agreed on. */
    public static final int TCP_REPAIR_OPTIONS = 22;

    /** The windows of a connection. */
    public static final int TCP_REPAIR_WINDOW = 29;

    /** Address of the peer, also while the socket connects. */
    public static final int SO_PEERNAME = 28;

    /** Family of the forwarding entries of a device. */
    public static final int AF_BRIDGE = 7;

    /** Reports the time at which each datagram has arrived. */
    public static final int SO_TIMESTAMP = 29;

    /** The protocol UDP. */
    public static final int IPPROTO_UDP = 17;

    /** Max number of routers that a packet passes. */
    public static final int IP_TTL = 2;

    /** Reports the destination of each datagram. */
    public static final int IP_PKTINFO = 8;

    /** Queues the errors of sent datagrams. */
    public static final int IP_RECVERR = 11;

    /** Max number of routers that a multicast passes. */
    public static final int IP_MULTICAST_TTL = 33;

    /** Whether local sockets receive the multicasts of a socket. */
    public static final int IP_MULTICAST_LOOP = 34;

    /** Reports the destination of each datagram of IPv6. */
    public static final int IPV6_RECVPKTINFO = 49;

    /** Ends the reading. */
    public static final int SHUT_RD = 0;

    /** A socket without a transport protocol. */
    public static final int SOCK_RAW = 3;

    /** SO_SNDBUF without the limit for users. */
    public static final int SO_SNDBUFFORCE = 32;

    /** A connection has sent its first packet. */
    public static final int TCP_SYN_SENT = 2;

    /** A connection has ended its writing, and the peer has not confirmed that. */
    public static final int TCP_FIN_WAIT1 = 4;

    /** Both ends have ended their writing, the peer first. */
    public static final int TCP_LAST_ACK = 9;

    /** Both ends have ended their writing at the same time. */
    public static final int TCP_CLOSING = 11;

    /** By default, the kernel chooses a port from this one on, if a program asks for any port. */
    public static final int FIRST_EPHEMERAL_PORT = 32_768;

    /** Counts the bytes that a connection has never sent. */
    public static final int SIOCOUTQNSD = 0x894b;
}
