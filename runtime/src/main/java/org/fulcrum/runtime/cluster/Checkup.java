package org.fulcrum.runtime.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.fulcrum.runtime.platform.LocalUser;
import org.fulcrum.runtime.security.Caller;

/**
 * The report of a node for {@code fulcrum doctor} on another machine.
 *
 * @param startMillis clock of the node when the question arrived, in milliseconds since 1970
 * @param fingerprint fingerprint of the node's keys
 * @param clusterPort the node's {@code cluster.port}
 * @param askerAddress IP address from which the question came
 * @param closedPorts the asker's ports that the node could not reach
 * @param users the node's local users
 * @param endMillis clock of the node when the answer was ready
 */
public record Checkup(
        long startMillis,
        String fingerprint,
        int clusterPort,
        String askerAddress,
        List<Integer> closedPorts,
        List<LocalUser> users,
        long endMillis) {
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(20);

    /** Answers a question. Connects only to the address from which the question came, and sends no data there. */
    static Checkup answer(
            ControlMessage.CheckupQuestion question, String askerAddress, String fingerprint, int clusterPort) {
        long start = System.currentTimeMillis();
        List<Integer> closed = Stream.of(question.clusterPort(), question.streamPort())
                .filter(port -> port != 0
                        && PortProbe.obstacle(new Seed(askerAddress, port), PortProbe.CONNECT_TIMEOUT)
                                .isPresent())
                .toList();
        return new Checkup(
                start, fingerprint, clusterPort, askerAddress, closed, LocalUser.all(), System.currentTimeMillis());
    }

    /** Asks a node on a connection that carries no other requests. The asker need not be a member of the cluster. */
    public static Checkup ask(RequestStream stream, String self, int clusterPort, int streamPort) throws IOException {
        CompletableFuture.delayedExecutor(ANSWER_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .execute(stream::close);
        WireCodec codec = new WireCodec();
        try {
            stream.send(codec.encode(new Request(
                    Caller.runtimeOf(self), new ControlMessage.CheckupQuestion(1, clusterPort, streamPort))));
            byte[] bytes = stream.receive();
            return switch (codec.decode(bytes, 0, bytes.length)) {
                case ControlMessage.CheckupAnswer answer -> answer.checkup();
                case ControlMessage.ErrorAnswer error -> throw new IOException(error.text());
                default -> throw new IOException("the answer has the wrong type");
            };
        } catch (WireException malformed) {
            throw new IOException(malformed.getMessage(), malformed);
        }
    }

    /**
     * Returns how far the node's clock is at least ahead, in milliseconds; negative if the clock is behind. Delays on
     * the way never count as a difference. The arguments are the asker's clock before the question and after the
     * answer.
     */
    public long clockLeadMillis(long askedMillis, long answeredMillis) {
        return Math.max(0, endMillis - answeredMillis) + Math.min(0, startMillis - askedMillis);
    }
}
