package org.fulcrum.runtime.jobmanager;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Part;
import org.fulcrum.runtime.job.examination.FileOpening;
import org.fulcrum.runtime.job.move.JobCheckpoints;
import org.fulcrum.runtime.job.move.JobHome;
import org.fulcrum.runtime.job.move.JobInspection;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.job.move.JobStorage;
import org.fulcrum.runtime.job.move.PartLauncher;
import org.fulcrum.runtime.job.scratch.ReturnState;
import org.fulcrum.runtime.remotestart.JobOwner;
import org.fulcrum.runtime.remotestart.JobTicket;

/** Moves no process, but reports departures to its home. */
public class ScriptedJobMoves implements JobMoves {
    public final Map<String, Reason> refusalByNode = new ConcurrentHashMap<>();
    public final List<String> targets = new CopyOnWriteArrayList<>();
    public final List<OpenMove> open = new CopyOnWriteArrayList<>();

    final Map<String, Integer> statusById = new ConcurrentHashMap<>();
    volatile BiConsumer<Job, String> onLeft = (_, _) -> {};
    private volatile BiConsumer<String, Optional<Job>> onCopy = (_, _) -> {};
    private final Map<Integer, String> stubs = new ConcurrentHashMap<>();

    @Override
    public void start(JobHome home) {
        onLeft = home::left;
        onCopy = home::setCopy;
        open.forEach(move -> onCopy.accept(move.job().id(), Optional.of(move.job())));
    }

    public void begin(OpenMove move) {
        open.add(move);
        onCopy.accept(move.job().id(), Optional.of(move.job()));
    }

    @Override
    public JobCheckpoints checkpoints() {
        return new NoCheckpoints();
    }

    @Override
    public JobInspection inspectionOf(Job job) {
        throw new UnsupportedOperationException();
    }

    @Override
    public JobStorage storage() {
        throw new UnsupportedOperationException("the script stores no job");
    }

    @Override
    public Verdict explain(Job job, Optional<String> node, Options options) {
        return Verdict.of(node.map(refusalByNode::get).stream().toList(), 1, 1);
    }

    @Override
    public MoveResult move(Job job, String node, Options options, Consumer<Reason> warnings) throws OperatorException {
        targets.add(node);
        Verdict verdict = explain(job, Optional.of(node), options);
        if (!verdict.possible()) {
            return new MoveResult.Refused(verdict.reasons());
        }
        verdict.reasons().forEach(warnings);
        stubs.put(job.firstPid(), job.id());
        onLeft.accept(job, node);
        return new MoveResult.Moved(new MoveCost("here", node, 1, 1, 1));
    }

    @Override
    public <T> Optional<T> beforeFreeze(Job job, Supplier<T> action) {
        return Optional.empty();
    }

    @Override
    public List<OpenMove> openMoves() {
        return List.copyOf(open);
    }

    @Override
    public void resolve(String jobId, boolean resumes) throws OperatorException {
        if (!open.removeIf(move -> move.job().id().equals(jobId))) {
            throw new OperatorException("not-in-doubt", "not in doubt");
        }
        onCopy.accept(jobId, Optional.empty());
    }

    @Override
    public Optional<Path> statusFile(Job job) {
        return Optional.empty();
    }

    @Override
    public OptionalInt waitStatus(Job job) {
        Integer status = statusById.get(job.id());
        return status == null ? OptionalInt.empty() : OptionalInt.of(status);
    }

    @Override
    public Map<String, String> scratchDirectories(Job job) {
        return Map.of();
    }

    @Override
    public Optional<String> abandonedScratch(Job job, String directory) {
        return Optional.empty();
    }

    @Override
    public void removeTree(Job job, String path) {}

    @Override
    public Optional<String> openingObstacle(Job job, List<FileOpening> files) {
        return Optional.empty();
    }

    @Override
    public boolean owns(int pid) {
        return stubs.containsKey(pid);
    }

    @Override
    public Optional<String> jobOfStub(int pid) {
        return Optional.ofNullable(stubs.get(pid));
    }

    @Override
    public Optional<ReturnState> returnOf(String jobId) {
        return Optional.empty();
    }

    @Override
    public Set<String> relayedJobs() {
        return Set.of();
    }

    @Override
    public void freeRelayedJobs(Predicate<String> isMeant) {}

    @Override
    public boolean isOfShutdown(int signal, int senderPid, boolean isFromOwner) {
        return false;
    }

    @Override
    public PartLauncher parts() {
        return new PartLauncher() {
            @Override
            public Set<String> homesOf(Job part) {
                return Set.of();
            }

            @Override
            public List<String> startScript(
                    Job job,
                    List<String> nodes,
                    JobOwner owner,
                    UnaryOperator<List<Part>> allocation,
                    Function<Job, List<String>> variables)
                    throws IOException {
                throw new IOException("this node has no job networks");
            }

            @Override
            public JobTicket prepare(Job job, List<String> nodes, JobOwner owner) throws IOException {
                throw new IOException("this node has no job networks");
            }

            @Override
            public boolean isInNetwork(int pid) {
                return false;
            }

            @Override
            public Optional<FirstPart> launched(int pid, String command, ProcessTerms terms) {
                return Optional.empty();
            }
        };
    }
}
