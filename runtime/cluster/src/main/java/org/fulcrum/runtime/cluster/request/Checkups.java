package org.fulcrum.runtime.cluster.request;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.fulcrum.runtime.cluster.codec.WireCodec;
import org.fulcrum.runtime.cluster.codec.WireException;
import org.fulcrum.runtime.cluster.group.PortProbe;
import org.fulcrum.runtime.cluster.message.Checkup;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.message.Envelope;
import org.fulcrum.runtime.cluster.message.RequestStream;
import org.fulcrum.runtime.cluster.message.Seed;
import org.fulcrum.runtime.platform.LocalUser;
import org.fulcrum.runtime.security.Caller;

/** Asks a node for its {@link Checkup}, and answers this question. Thread-safe. */
public final class Checkups {
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(20);

    private Checkups() {}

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
            stream.send(codec.encode(new Envelope(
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
}
