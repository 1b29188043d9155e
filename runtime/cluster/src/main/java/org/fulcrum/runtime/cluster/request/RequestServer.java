package org.fulcrum.runtime.cluster.request;

import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.cluster.codec.WireCodec;
import org.fulcrum.runtime.cluster.codec.WireException;
import org.fulcrum.runtime.cluster.group.MemberDirectory;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.message.Envelope;
import org.fulcrum.runtime.cluster.message.RateLimit;
import org.fulcrum.runtime.cluster.message.RequestStream;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.security.Credentials;
import org.fulcrum.runtime.security.Identity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the requests of other members from their connections, and sends the answers. Thread-safe. */
public final class RequestServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RequestServer.class);

    /** A connection accepts no requests after 120 s. So an expired certificate or a dropped CA takes effect. */
    private static final Duration MAX_AGE = RequestLinks.MAX_AGE.multipliedBy(2);

    private static final int MAX_CONNECTIONS_PER_CERTIFICATE = 32;

    private final Credentials credentials;
    private final MemberDirectory directory;
    private final RequestDispatcher dispatcher;
    private final WireCodec codec = new WireCodec();
    private final Set<RequestStream> connections = ConcurrentHashMap.newKeySet();
    private final RateLimit logLimit = new RateLimit(10, 60_000);

    RequestServer(Credentials credentials, MemberDirectory directory, RequestDispatcher dispatcher) {
        this.credentials = credentials;
        this.directory = directory;
        this.dispatcher = dispatcher;
    }

    /** Answers the requests of a connection until it ends, and closes it. */
    public void serve(RequestStream stream) {
        long startNanos = System.nanoTime();
        // Answers have their own thread, so that a peer that does not read them blocks no move.
        ThreadPoolExecutor sender = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(2 * OpenQuestions.MAX_QUESTIONS),
                Thread.ofPlatform().daemon().name("answers").factory(),
                (dropped, executor) -> stream.close());
        connections.add(stream);
        try (stream) {
            if (stream.peer().isPresent()
                    && connections.stream()
                                    .filter(other -> other.peer().equals(stream.peer()))
                                    .count()
                            > MAX_CONNECTIONS_PER_CERTIFICATE) {
                throw new WireException("more than " + MAX_CONNECTIONS_PER_CERTIFICATE + " connections");
            }
            String address = stream.peerAddress();
            byte[] message = stream.receive();
            while (System.nanoTime() - startNanos < MAX_AGE.toNanos()) {
                Envelope request = codec.decodeRequest(message);
                Identity peer = stream.peer()
                        .orElseGet(() -> claimedIdentity(request.caller().node()));

                dispatcher.dispatch(
                        peer,
                        address,
                        request,
                        answer -> sender.execute(() -> send(stream, request.question(), answer)));
                message = stream.receive();
            }
        } catch (WireException wrong) {
            if (logLimit.allows(System.nanoTime() / 1_000_000)) {
                LOG.warn(
                        LogEvent.CONNECTION_REFUSED,
                        "closed a connection of {}: {}",
                        stream.peer().map(Identity::toString).orElse("a member"),
                        wrong.getMessage());
            }
        } catch (IOException ended) {
            LOG.debug("a connection for requests has ended: {}", ended.getMessage());
        } finally {
            connections.remove(stream);
            sender.shutdownNow();
        }
    }

    /** With {@code security=off}, each peer counts as the node that it claims to be. */
    private Identity claimedIdentity(String node) {
        return directory.identity(node).orElse(Identity.node(credentials.self().site(), node));
    }

    private void send(RequestStream stream, ControlMessage.Question question, ControlMessage.Answer answer) {
        try {
            stream.send(codec.encodeAnswer(question, answer));
        } catch (WireException tooLong) {
            String text = "the answer has more than " + WireCodec.MAX_ANSWER_BYTES / 1024 + " KiB";
            send(stream, question, new ControlMessage.ErrorAnswer(answer.id(), "not-sent", text));
        } catch (IOException ended) {
            stream.close();
        }
    }

    @Override
    public void close() {
        connections.forEach(RequestStream::close);
    }
}
