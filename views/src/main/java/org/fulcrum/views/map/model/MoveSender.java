package org.fulcrum.views.map.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.operator.Operator;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.api.request.JobOrder;
import org.fulcrum.views.kit.data.Answer;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.JobCommands;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.kit.data.NodeWords;
import org.fulcrum.views.kit.data.Notice;

/** Sends the move orders of a window, shows one notice per order, and undoes orders. */
public final class MoveSender {
    /** Max number of programs of one order that move at the same time. The others keep running until their turn. */
    static final int MAX_CONCURRENT = 4;

    private final Operator operator;
    private final MapModel model;
    private final Notice.Board notices;
    private final Executor fxThread;
    private final MoveHistory history = new MoveHistory();

    /** The actions that cancel the orders in progress, the latest order last. */
    private final SequencedMap<Object, Runnable> inProgress = new LinkedHashMap<>();

    /** The ids of the whole jobs whose hibernation or resume is not answered yet. */
    private final Set<String> storageOrders = new HashSet<>();

    MoveSender(Operator operator, MapModel model, Notice.Board notices, Executor fxThread) {
        this.operator = operator;
        this.model = model;
        this.notices = notices;
        this.fxThread = fxThread;
    }

    /** Orders moves. Leaves out programs that have ended, are lost, are moving, or already run at the target. */
    public void move(List<ProcessKey> programs, Destination to) {
        send(programs, key -> to, true);
    }

    /** Cancels the latest order in progress. If there is none, moves the programs of the latest order back. */
    public void undo() {
        Optional.ofNullable(inProgress.lastEntry())
                .map(Map.Entry::getValue)
                .or(history::latest)
                .ifPresentOrElse(
                        Runnable::run, () -> notices.show(Notice.of(Notice.Tone.NEUTRAL, "There is no move to undo.")));
    }

    /** Cancels the move of a process, or of the job that begins with this process. */
    public void cancel(ProcessKey key) {
        boolean isOwn = model.activeMoves().isOrdered(key); // the answer to the order then brings the notice
        Answer.deliver(
                operator.cancel(key),
                fxThread,
                to -> {
                    if (!isOwn) {
                        notices.show(
                                Notice.of(Notice.Tone.NEUTRAL, "Cancelled the move of " + key + " to " + to + "."));
                    }
                },
                why -> notices.show(
                        Notice.of(Notice.Tone.WARNING, "The move of " + key + " was not cancelled: " + why)));
    }

    /** Cancels the move, the handover or the resume of a job. A hibernation or a resume is cancelled for all parts. */
    public void cancelJob(String id) {
        model.job(id).ifPresent(job -> {
            boolean isOwn = model.activeMoves().isOrdered(job);
            boolean isForAllParts = job.hasParts() && usesStorage(job);
            if (!isForAllParts
                    && !isOwn
                    && !job.isStored()
                    && !job.isMoving()
                    && model.activeMoves().move(job).flatMap(Activity::job).isEmpty()) {
                cancel(job.total().key());
                return;
            }
            String name = isForAllParts ? job.wholeName() : job.shortName();
            Answer.deliver(
                    isForAllParts
                            ? operator.jobs().send(new JobOrder<>(job.wholeKey(), true, new JobAction.Cancel()))
                            : cancelPart(job),
                    fxThread,
                    _ -> {
                        if (!isOwn) {
                            notices.show(Notice.of(Notice.Tone.NEUTRAL, "Cancelled the move of " + name + "."));
                        }
                    },
                    why -> notices.show(
                            Notice.of(Notice.Tone.WARNING, "The move of " + name + " was not cancelled: " + why)));
        });
    }

    /** Returns whether a job is on its way into the checkpoint directory, or out of it. */
    private boolean usesStorage(JobEntry job) {
        return storageOrders.contains(job.wholeId())
                || job.reportedParts().stream()
                        .anyMatch(part -> part.isStored()
                                || model.activeMoves()
                                        .move(part)
                                        .filter(move -> move.from().equals(MoveCost.STORAGE)
                                                || move.to().equals(MoveCost.STORAGE))
                                        .isPresent());
    }

    private CompletableFuture<String> cancelPart(JobEntry part) {
        return model.activeMoves()
                .move(part)
                .filter(running -> running.from().equals(MoveCost.STORAGE))
                .map(resume -> operator.jobs().cancelResume(resume.to(), part.id()))
                .orElseGet(() -> operator.jobs().cancel(part.job().key()));
    }

    /** Gives a job a new home, stores it in {@code JobCommands.STORAGE}, or lets a stored job resume. */
    public void moveJob(String id, Destination to) {
        askAndMoveJob(id, to, true);
    }

    private void askAndMoveJob(String id, Destination to, boolean canUndo) {
        Runnable move = () -> moveJob(id, to, canUndo, false);
        model.job(id)
                .filter(job -> !model.activeMoves().isMoving(job))
                .flatMap(job -> new JobMoveChoice(job, to, false).question(model.waitingJobs(), move))
                .ifPresentOrElse(notices::ask, move);
    }

    /** Writes a checkpoint of a protected job. */
    public void checkpoint(String id) {
        model.job(id).ifPresent(job -> {
            Consumer<String> failed = why ->
                    notices.show(Notice.of(Notice.Tone.WARNING, job.shortName() + " has got no checkpoint: " + why));
            Answer.deliver(
                    operator.jobs().send(new JobOrder<>(job.job().key(), false, new JobAction.Checkpoint())),
                    fxThread,
                    result -> {
                        if (result instanceof MoveResult.Moved moved) {
                            notices.show(Notice.of(
                                    Notice.Tone.SUCCESS,
                                    job.shortName() + " has a new checkpoint: " + Formats.cost(moved.cost()) + "."));
                        } else {
                            failed.accept(NodeWords.cause(result.describe()));
                        }
                    },
                    failed);
        });
    }

    /** With {@code isForced}, a hibernation frees the job from its streams, and a resume accepts changed files. */
    private void moveJob(String id, Destination to, boolean canUndo, boolean isForced) {
        movableJob(id).ifPresent(job -> {
            if (to.word().equals(job.home())) {
                notices.show(Notice.of(
                        Notice.Tone.NEUTRAL,
                        job.isStored()
                                ? job.shortName() + " is already stored."
                                : job.home() + " is already the home of " + job.shortName() + "."));
                return;
            }
            JobMoveChoice order = new JobMoveChoice(job, to, isForced);
            send(
                    order,
                    (result, notice) -> notices.show(
                            canUndo && result.filter(MoveResult::succeeded).isPresent()
                                    ? notice.withAction(
                                            order.undoLabel(),
                                            history.add(() -> askAndMoveJob(id, order.origin(), false)))
                                    : result.flatMap(order::remedy)
                                            .map(remedy ->
                                                    notice.withAction(remedy, () -> moveJob(id, to, canUndo, true)))
                                            .orElse(notice)));
        });
    }

    /** Migrates or hibernates several running jobs, with one question, one notice and one undo. */
    public void moveJobs(List<JobEntry> jobs, Destination to) {
        Map<String, Destination> targets = new LinkedHashMap<>();
        Set<String> wholeIds = new HashSet<>();
        for (JobEntry job : jobs) {
            if (to.equals(JobCommands.STORAGE)
                    ? wholeIds.add(job.wholeId())
                    : !to.word().equals(job.home())) {
                targets.put(job.id(), to);
            }
        }
        JobGroupOrder order = new JobGroupOrder(this, targets, this::showWithUndo);
        jobs.stream()
                .flatMap(job ->
                        new JobMoveChoice(job, to, false).question(model.waitingJobs(), order::sendNext).stream())
                .findFirst()
                .map(first -> new Notice.Question(
                        "Hibernate " + Formats.quantity(targets.size(), "job") + "?", first.text(), first.action()))
                .ifPresentOrElse(notices::ask, order::sendNext);
    }

    private void showWithUndo(Notice summary, Map<String, Destination> origins) {
        JobGroupOrder undo = new JobGroupOrder(this, origins, (undone, _) -> notices.show(undone));
        notices.show(origins.isEmpty() ? summary : summary.withAction("Undo", history.add(undo::sendNext)));
    }

    /**
     * Sends the order for one job. {@code onAnswer} receives the result, unless the request has failed, and its text.
     */
    void send(JobMoveChoice order, BiConsumer<Optional<MoveResult>, Notice> onAnswer) {
        JobEntry job = order.job();
        BiConsumer<Optional<MoveResult>, Notice> answered = (result, notice) -> {
            inProgress.remove(job.id());
            if (order.usesStorage()) {
                storageOrders.remove(job.wholeId());
            }
            order.parts().forEach(part -> model.activeMoves().ordered(part, false));
            onAnswer.accept(result, notice);
        };
        inProgress.put(job.id(), () -> cancelJob(job.id()));
        if (order.usesStorage()) {
            storageOrders.add(job.wholeId());
        }
        order.parts().forEach(part -> model.activeMoves().ordered(part, true));
        Answer.deliver(
                order.send(operator.jobs()),
                fxThread,
                result -> answered.accept(
                        Optional.of(result),
                        order.notice(result).orElseGet(() -> MoveNotices.of(order.subject(), result))),
                why -> answered.accept(
                        Optional.empty(),
                        order.usesStorage()
                                ? Notice.of(Notice.Tone.WARNING, order.failure(why))
                                : MoveNotices.failure(job.shortName(), order.to(), why)));
    }

    /** Returns a job that can be ordered to move. Otherwise shows a notice with the reason. */
    public Optional<JobEntry> movableJob(String id) {
        return movableJob(id, notices::show);
    }

    Optional<JobEntry> movableJob(String id, Consumer<Notice> onObstacle) {
        Optional<JobEntry> job = model.job(id);
        Optional<String> obstacle = job.isEmpty()
                ? Optional.of("The job has ended; nothing was moved.")
                : model.activeMoves().isMoving(job.get())
                        ? Optional.of(job.get().shortName() + " is already moving.")
                        : refusal(job.get().shortName(), job.get().job().user());
        obstacle.ifPresent(text -> onObstacle.accept(Notice.of(Notice.Tone.NEUTRAL, text)));
        return job.filter(_ -> obstacle.isEmpty());
    }

    private Optional<String> refusal(String name, String owner) {
        return model.access().refusalForProgramsOf(owner).map(cause -> "Moving " + name + " " + cause + ".");
    }

    private void moveBack(Map<ProcessKey, String> origins) {
        send(List.copyOf(origins.keySet()), key -> new Destination.Node(origins.getOrDefault(key, key.home())), false);
    }

    private void send(List<ProcessKey> keys, Function<ProcessKey, Destination> target, boolean canUndo) {
        List<ProcessSnapshot> programs = movable(keys, target);
        if (!programs.isEmpty()) {
            new Order(programs, target, canUndo).start();
        }
    }

    /** Returns the programs that can be ordered to move. If there is none, shows a notice with the reason. */
    public List<ProcessSnapshot> movable(List<ProcessKey> keys) {
        return movable(keys, key -> new Destination.Best());
    }

    private List<ProcessSnapshot> movable(List<ProcessKey> keys, Function<ProcessKey, Destination> target) {
        List<ProcessKey> free = keys.stream()
                .filter(key -> obstacle(key, target.apply(key)).isEmpty())
                .toList();
        if (free.isEmpty() && !keys.isEmpty()) {
            obstacle(keys.getFirst(), target.apply(keys.getFirst())).ifPresent(notices::show);
        }
        return model.processes(free);
    }

    private Optional<Notice> obstacle(ProcessKey key, Destination to) {
        ProcessSnapshot program = model.process(key).orElse(null);
        if (program == null) {
            String end = model.isLost(key) ? " is lost" : " has ended";
            return Optional.of(Notice.of(Notice.Tone.WARNING, key + end + "; nothing was moved."));
        }
        Optional<String> refusal = refusal(ProcessText.shortName(program), program.user());
        if (refusal.isPresent()) {
            return refusal.map(text -> Notice.of(Notice.Tone.NEUTRAL, text));
        }
        String why = model.activeMoves().isMoving(key)
                ? "is already moving"
                : switch (to) {
                    case Destination.Home home
                    when program.node().equals(key.home()) -> "is already at home on " + key.home();
                    case Destination.Node node
                    when program.node().equals(node.name()) -> "already runs on " + node.name();
                    default -> "";
                };
        return why.isEmpty()
                ? Optional.empty()
                : Optional.of(Notice.of(Notice.Tone.NEUTRAL, ProcessText.shortName(program) + " " + why + "."));
    }

    /** One order of the user, for one or more programs. */
    private final class Order {
        private final List<ProcessSnapshot> programs;
        private final Function<ProcessKey, Destination> target;
        private final boolean canUndo;
        private final Map<ProcessKey, String> origins = new LinkedHashMap<>();
        private final List<Notice> results = new ArrayList<>();
        private final Set<ProcessKey> unanswered = new HashSet<>();
        private int sent;

        Order(List<ProcessSnapshot> programs, Function<ProcessKey, Destination> target, boolean canUndo) {
            this.programs = programs;
            this.target = target;
            this.canUndo = canUndo;
        }

        void start() {
            model.activeMoves()
                    .ordered(programs.stream().map(ProcessSnapshot::key).toList(), true);
            inProgress.put(this, this::cancelRest);
            for (int i = 0; i < MAX_CONCURRENT; i++) {
                sendNext();
            }
        }

        private void cancelRest() {
            List<ProcessSnapshot> unsent = programs.subList(sent, programs.size());
            sent = programs.size();
            unsent.forEach(program -> answered(program, Notice.of(Notice.Tone.NEUTRAL, "The order was cancelled.")));
            List.copyOf(unanswered).forEach(MoveSender.this::cancel);
        }

        private void sendNext() {
            if (sent == programs.size()) {
                return;
            }
            ProcessSnapshot program = programs.get(sent++);
            unanswered.add(program.key());
            Destination to = target.apply(program.key());
            String name = ProcessText.shortName(program);
            Answer.deliver(
                    operator.move(program.key(), to),
                    fxThread,
                    result -> {
                        if (result instanceof MoveResult.Moved moved) {
                            origins.put(program.key(), moved.cost().from());
                        }
                        answered(program, MoveNotices.of(name, result));
                    },
                    why -> answered(program, MoveNotices.failure(name, to, why)));
        }

        private void answered(ProcessSnapshot program, Notice result) {
            model.activeMoves().ordered(List.of(program.key()), false);
            unanswered.remove(program.key());
            results.add(result);
            if (results.size() < programs.size()) {
                sendNext();
                return;
            }
            inProgress.remove(this);
            Notice summary = programs.size() == 1 ? result : summary();
            if (canUndo && !origins.isEmpty()) {
                summary = summary.withAction("Move back", history.add(() -> moveBack(origins)));
            }
            notices.show(summary);
        }

        /** Counts the moved programs, and quotes the worst result. */
        private Notice summary() {
            Notice worst = Collections.max(results, Comparator.comparing(Notice::tone));
            String all = Formats.quantity(programs.size(), "program");
            return Notice.of(
                    worst.tone(),
                    origins.size() == programs.size()
                            ? all + " moved." + (worst.tone() == Notice.Tone.SUCCESS ? "" : " " + worst.text())
                            : origins.size() + " of " + all + " moved. " + worst.text());
        }
    }
}
