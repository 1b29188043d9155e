package org.fulcrum.runtime.linux.network;

import org.fulcrum.runtime.platform.Numbered;

/**
 * One end of a TCP connection, while no packet reaches or leaves it.
 *
 * @param address the struct sockaddr of this end
 * @param isConnecting whether the peer has not answered yet; then only the addresses and {@code sending} count
 */
public record TcpState(
        @Numbered(1) byte[] address,
        @Numbered(2) byte[] peerAddress,
        @Numbered(3) boolean isConnecting,
        @Numbered(4) Queue sending,
        @Numbered(5) Queue receiving,
        @Numbered(6) Terms terms) {

    /**
     * The bytes of one direction that the receiver has not confirmed, or that the program has not read.
     *
     * @param sequence the sequence number of the first byte
     * @param unsent the number of the last bytes that were never sent; the end of the stream counts as one
     * @param hasEnded whether no further bytes follow
     * @param bufferBytes SO_SNDBUF or SO_RCVBUF
     */
    public record Queue(
            @Numbered(1) int sequence,
            @Numbered(2) byte[] bytes,
            @Numbered(3) int unsent,
            @Numbered(4) boolean hasEnded,
            @Numbered(5) int bufferBytes) {}

    /**
     * The terms on which the two ends have agreed.
     *
     * @param options {@code tcpi_options} of TCP_INFO
     * @param scales the shift of the peer's window in the low 4 bits, and that of the own window in the next 4
     * @param window a struct tcp_repair_window
     * @param bufferLocks SO_BUF_LOCK
     */
    public record Terms(
            @Numbered(1) int segmentBytes,
            @Numbered(2) int options,
            @Numbered(3) int scales,
            @Numbered(4) byte[] window,
            @Numbered(5) int bufferLocks) {}
}
