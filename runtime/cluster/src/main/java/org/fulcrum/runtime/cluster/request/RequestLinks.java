package org.fulcrum.runtime.cluster.request;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.cluster.codec.WireCodec;
import org.fulcrum.runtime.cluster.codec.WireException;
import org.fulcrum.runtime.cluster.group.MemberDirectory;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.message.RequestStream;
import org.fulcrum.runtime.cluster.request.OpenQuestions.OpenQuestion;
import org.jspecify.annotations.Nullable;

/**
 * The connections on which this member asks other nodes. The first question to a node opens a connection, and later
 * questions share it. If a connection fails, its unanswered questions are sent again until they time out. So a node
 * that restarts meanwhile answers them. Thread-safe; no method blocks.
 */
final class RequestLinks implements AutoCloseable {
    /** A connection takes new questions for this time. So new certificates apply soon, and idle connections end. */
    static final Duration MAX_AGE = Duration.ofSeconds(60);

    private static final Duration RETRY_PAUSE = Duration.ofMillis(250);
    private static final Duration IDLE_CHECK = Duration.ofSeconds(5);

    private final MemberDirectory directory;
    private final RequestStream.Opener opener;
    private final WireCodec codec = new WireCodec();
    private final Map<String, Link> linkByNode = new HashMap<>();

    RequestLinks(MemberDirectory directory, RequestStream.Opener opener) {
        this.directory = directory;
        this.opener = opener;
    }

    /** Sends a question. Each answer and each error goes to the question itself. */
    synchronized void send(OpenQuestion question) {
        try {
            RequestStream.Endpoint endpoint = directory.endpoint(question.node());
            byte[] message = codec.encode(question.request());
            Link link = linkByNode.get(question.node());
            if (link == null || !link.takesQuestions() || !link.endpoint.equals(endpoint)) {
                link = new Link(endpoint);
                linkByNode.put(question.node(), link);
                Thread.ofPlatform()
                        .daemon()
                        .name("requests to " + question.node())
                        .start(link::run);
            }
            link.add(question, message);
        } catch (OperatorException unknown) {
            question.receive(ControlMessage.ErrorAnswer.of(question.id(), unknown));
        } catch (WireException tooLong) {
            question.fail("not-sent", String.valueOf(tooLong.getMessage()));
        }
    }

    /** Returns whether a connection is no longer needed. In this case it never gets another question. */
    private synchronized boolean isFinished(Link link) {
        return !link.takesQuestions() && link.open.isEmpty();
    }

    private synchronized void remove(Link link) {
        linkByNode.remove(link.endpoint.node().name(), link);
    }

    @Override
    public synchronized void close() {
        linkByNode.values().forEach(link -> link.end("this member is leaving"));
    }

    /** Work for the thread that sends. */
    private interface Task {
        void run(RequestStream stream) throws IOException;
    }

    /** One connection, with one thread that sends and one that receives. */
    private final class Link {
        private final RequestStream.Endpoint endpoint;
        private final long startNanos = System.nanoTime();
        private final Map<Long, OpenQuestion> open = new ConcurrentHashMap<>();
        private final BlockingQueue<Task> tasks = new LinkedBlockingQueue<>();

        /** True after a timeout. After an outage, TCP may wait many seconds before it sends again. */
        private volatile boolean stalled;

        Link(RequestStream.Endpoint endpoint) {
            this.endpoint = endpoint;
        }

        boolean takesQuestions() {
            return !stalled && System.nanoTime() - startNanos < MAX_AGE.toNanos();
        }

        void add(OpenQuestion question, byte[] message) {
            open.put(question.id(), question);
            CompletableFuture<?> unusedEnd = question.finalAnswer().thenRun(() -> {
                open.remove(question.id());
                if (question.firstAnswer().isCompletedExceptionally()) {
                    stalled = true;
                }
            });
            tasks.add(stream -> {
                if (!question.finalAnswer().isDone()) {
                    stream.send(message);
                }
            });
        }

        void end(@Nullable String cause) {
            tasks.add(stream -> {
                throw new IOException(cause);
            });
        }

        void run() {
            try (RequestStream stream = opener.open(endpoint)) {
                Thread.ofPlatform()
                        .daemon()
                        .name("answers of " + endpoint.node().name())
                        .start(() -> receiveAll(stream));
                while (!isFinished(this)) {
                    Task task = tasks.poll(IDLE_CHECK.toMillis(), TimeUnit.MILLISECONDS);
                    if (task != null) {
                        task.run(stream);
                    }
                }
                remove(this);
            } catch (IOException | InterruptedException failed) {
                LockSupport.parkNanos(RETRY_PAUSE.toNanos());
                remove(this);
                open.values().forEach(question -> retry(question, String.valueOf(failed.getMessage())));
            }
        }

        private void retry(OpenQuestion question, String cause) {
            if (question.firstAnswer().isDone()) {
                question.fail(
                        "node-silent",
                        question.node() + ": the connection ended before the result of the move came: " + cause);
            } else {
                question.obstacle().set(cause);
                send(question);
            }
        }

        private void receiveAll(RequestStream stream) {
            try {
                while (true) {
                    ControlMessage.Answer answer = codec.decodeAnswer(stream.receive());
                    Optional.ofNullable(open.get(answer.id())).ifPresent(question -> question.receive(answer));
                }
            } catch (IOException | WireException ended) {
                end(ended.getMessage());
            }
        }
    }
}
