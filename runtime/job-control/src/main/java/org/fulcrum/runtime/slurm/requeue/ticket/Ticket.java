package org.fulcrum.runtime.slurm.requeue.ticket;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ObjLongConsumer;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.slurm.SlurmJob;

/**
 * The note in Slurm about a job that has left an allocation: one word in the job's AdminComment, which only
 * administrators can change. With it, any node can finish a handover, and a proxy knows that it must not start the
 * script.
 *
 * <p>A missing key means 0. A reader skips unknown keys, and treats an unknown state as {@code moving}.
 *
 * <pre>
 * state                        moving, stored, held or queued between allocations; running or protected in one;
 *                              timeout if the job is stored at the end of its time
 * limit, min, nice, norequeue  the job's own settings, which a handover changes; times in minutes
 * set                          the limit that Fulcrum last set, in minutes; any other limit was set by a person
 * steps, truncates             the job has used srun; Slurm does not append to its output
 * warned                       the job has got the signal of --signal, which Slurm sends again after a requeue
 * nodes, share                 the number of nodes of a multi-node job, and its CPUs on each
 * first, force, round          the job goes first; accepts changed files; begins a new round of its total time
 * protected                    the state becomes protected again after the handover
 * late                         storing the job at its time limit has failed
 * restart                      the job has crashed, and nobody has requested its resume
 * job, restarts                see the parameters
 * left, more, granted, kept    see the parameters; in seconds
 * </pre>
 *
 * @param job the id in Fulcrum
 * @param restarts Slurm's count of requeues during the allocation that the job has left, or in which it runs
 * @param terms the job's settings before its first handover
 * @param leftSeconds the time that remains of the job's limit; 0 if it has no limit
 * @param moreSeconds the time that the job gets in addition when it resumes from storage
 * @param grantedSeconds the time that {@link TotalTime} has granted beyond the first limit
 * @param keptSeconds the time, since 1970, until which the stored job waits for its {@link KeptRooms kept room}
 */
public record Ticket(
        String job,
        State state,
        int restarts,
        Terms terms,
        Set<Flag> flags,
        long leftSeconds,
        long moreSeconds,
        long grantedSeconds,
        long keptSeconds) {

    public Ticket(
            String job,
            State state,
            int restarts,
            Terms terms,
            Set<Flag> flags,
            long leftSeconds,
            long moreSeconds,
            long grantedSeconds) {
        this(job, state, restarts, terms, flags, leftSeconds, moreSeconds, grantedSeconds, 0);
    }

    /** Where the job is. */
    public enum State {
        /** The job's processes are on its old node, which will move them. */
        MOVING,
        /** The job is being stored, or is stored. Slurm does not have the job's remaining time and priority yet. */
        STORED,
        /** The job is stored, and waits for `fulcrum resume` or `scontrol release`. */
        HELD,
        /** The job is stored, and waits in the queue. */
        QUEUED,
        /** The job is being stored, or is stored, and then ends at its time limit. Nothing requeues it. */
        TIMEOUT,
        /** The job is in an allocation. After another requeue, its script starts again. */
        RUNNING,
        /** The job is protected, and was in an allocation. After another requeue, it continues from its checkpoint. */
        PROTECTED
    }

    /** The options of a job that waits. */
    public enum Flag {
        /** The job gets the next room, before the queue. */
        FIRST,
        /** The job resumes even if its files have changed. */
        FORCE,
        /** The additional time counts against the job's total time. */
        ROUND,
        /** The ticket must become {@link State#PROTECTED} in the next allocation. */
        PROTECTED,
        /** The job has died, and nobody has ordered its resume. */
        RESTART,
        /** The job has used srun in an earlier allocation. */
        STEPS,
        /** Slurm would truncate the job's output, so the job needs {@link SideFiles}. */
        TRUNCATES,
        /** The job has used up its time, and could not be stored. It gets no second attempt, which would add time. */
        LATE,
        /** The job has got the signal of {@code --signal} for its present time limit. */
        WARNED
    }

    /**
     * The settings that a handover changes. The times are 0 if the job has none.
     *
     * @param nodes the number of nodes that each allocation must have; 0 for a job with one node
     * @param share the processors that each of these nodes must give the job
     * @param setMinutes the limit that Fulcrum has last given the job in Slurm; 0 if that is unknown
     */
    public record Terms(
            long limitMinutes,
            long minMinutes,
            int nice,
            boolean isRequeueable,
            int nodes,
            int share,
            long setMinutes) {
        public Terms(long limitMinutes, long minMinutes, int nice, boolean isRequeueable) {
            this(limitMinutes, minMinutes, nice, isRequeueable, 0, 0, 0);
        }

        private Terms withLimits(long first, long set) {
            return new Terms(
                    first,
                    first == 0 ? minMinutes : Math.min(minMinutes, first),
                    nice,
                    isRequeueable,
                    nodes,
                    share,
                    set);
        }
    }

    private static final Pattern NUMBER = Pattern.compile("-?\\d{1,12}");
    private static final Pattern WORD =
            Pattern.compile(" ?fulcrum:job=(j-[a-z0-9]{1,32})((?:,[a-z]+=[a-z0-9-]{1,18})*)");

    /** Returns the ticket of a job that begins to leave its allocation. */
    public static Ticket issue(SlurmJob slurmJob, String job, State state, Set<Flag> flags, long nowMillis) {
        // The time that an allocation was granted also counts for another job that its user starts in it.
        Optional<Ticket> earlier = of(slurmJob)
                .filter(ticket -> ticket.job.equals(job) || ticket.restarts == slurmJob.restarts())
                .map(ticket -> ticket.following(slurmJob));
        Optional<Terms> first = earlier.filter(
                        ticket -> ticket.state != State.PROTECTED || ticket.terms.limitMinutes != 0)
                .map(Ticket::terms);
        SlurmJob.Times times = slurmJob.times();
        boolean hasOneNode = slurmJob.demands().nodeCount() <= 1;
        Terms terms = new Terms(
                first.map(Terms::limitMinutes).orElse(times.limitMinutes()),
                first.map(Terms::minMinutes).orElse(times.minMinutes()),
                slurmJob.nice(),
                slurmJob.isRequeueable(),
                hasOneNode ? 0 : slurmJob.demands().nodeCount(),
                hasOneNode ? 0 : slurmJob.demands().perNode().processors(),
                0);
        Ticket issued = new Ticket(
                job,
                state,
                slurmJob.restarts(),
                terms,
                flags,
                secondsUntil(times.endSeconds() * 1000, nowMillis),
                slurmJob.isPreempted()
                                && times.limitMinutes() != 0 // Slurm has cut the job's time down to the grace time
                        ? Math.max(0, times.startSeconds() + 60 * times.limitMinutes() - times.endSeconds())
                        : 0,
                earlier.map(Ticket::grantedSeconds).orElse(0L));
        return earlier.filter(ticket -> ticket.isProtected() && ticket.job.equals(job))
                        .isPresent()
                ? issued.with(Flag.PROTECTED)
                : issued;
    }

    /** Returns the ticket of a job whose protection begins. */
    public static Ticket ofProtected(SlurmJob slurmJob, String job) {
        return new Ticket(job, State.PROTECTED, slurmJob.restarts(), new Terms(0, 0, 0, true), Set.of(), 0, 0, 0);
    }

    /**
     * Returns the open ticket of a protected job that Slurm has requeued. The job keeps the time limit that Slurm gives
     * it.
     */
    public Ticket reopened(SlurmJob slurmJob) {
        return issue(slurmJob, job, State.STORED, Set.of(Flag.RESTART), 0)
                .withRestarts(restarts)
                .withTime(0, 0);
    }

    /** Returns the value for {@link #leftSeconds}. {@code endMillis} is 0 for a job without a limit. */
    public static long secondsUntil(long endMillis, long nowMillis) {
        return endMillis == 0 ? 0 : Math.max(1, (endMillis - nowMillis) / 1000);
    }

    public static Optional<Ticket> of(SlurmJob slurmJob) {
        return in(slurmJob.adminComment());
    }

    /**
     * Skips unknown keys. An unknown state counts as {@link State#MOVING}, in which other nodes leave the job alone.
     */
    public static Optional<Ticket> in(String comment) {
        Matcher word = WORD.matcher(comment);
        if (!word.find()) {
            return Optional.empty();
        }
        Map<String, String> values = new HashMap<>();
        for (String pair : word.group(2).split(",")) {
            int equals = pair.indexOf('=');
            if (equals > 0) {
                values.putIfAbsent(pair.substring(0, equals), pair.substring(equals + 1));
            }
        }
        ToLongFunction<String> number = key -> {
            String value = values.get(key);
            return value != null && NUMBER.matcher(value).matches() ? Long.parseLong(value) : 0;
        };
        return Optional.of(new Ticket(
                word.group(1),
                Stream.of(State.values())
                        .filter(known -> nameOf(known).equals(values.get("state")))
                        .findFirst()
                        .orElse(State.MOVING),
                (int) number.applyAsLong("restarts"),
                new Terms(
                        number.applyAsLong("limit"),
                        number.applyAsLong("min"),
                        (int) number.applyAsLong("nice"),
                        number.applyAsLong("norequeue") == 0,
                        (int) number.applyAsLong("nodes"),
                        (int) number.applyAsLong("share"),
                        number.applyAsLong("set")),
                Stream.of(Flag.values())
                        .filter(flag -> number.applyAsLong(nameOf(flag)) != 0)
                        .collect(Collectors.toSet()),
                number.applyAsLong("left"),
                number.applyAsLong("more"),
                number.applyAsLong("granted"),
                number.applyAsLong("kept")));
    }

    private static String nameOf(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /** Returns a comment without its ticket. Other words stay. */
    public static String without(String comment) {
        return WORD.matcher(comment).replaceAll("").strip();
    }

    /** Returns a comment with this ticket. Other words stay. */
    public String addTo(String comment) {
        StringBuilder word = new StringBuilder("fulcrum:job=" + job + ",state=" + nameOf(state));
        ObjLongConsumer<String> add = (key, value) -> word.append(value == 0 ? "" : "," + key + "=" + value);
        add.accept("restarts", restarts);
        add.accept("limit", terms.limitMinutes);
        add.accept("min", terms.minMinutes);
        add.accept("nice", terms.nice);
        add.accept("norequeue", terms.isRequeueable ? 0 : 1);
        add.accept("nodes", terms.nodes);
        add.accept("share", terms.share);
        add.accept("set", terms.setMinutes);
        flags.stream().sorted().forEach(flag -> add.accept(nameOf(flag), 1));
        add.accept("left", leftSeconds);
        add.accept("more", moreSeconds);
        add.accept("granted", grantedSeconds);
        add.accept("kept", keptSeconds);
        return (without(comment) + " " + word).strip();
    }

    /** Returns whether the job is between two allocations. */
    public boolean isOpen() {
        return state != State.RUNNING && state != State.PROTECTED;
    }

    /** Returns whether Slurm has requeued a protected job since this ticket was closed. */
    public boolean isOutdated(SlurmJob slurmJob) {
        return state == State.PROTECTED && slurmJob.restarts() > restarts;
    }

    /** Returns whether the job is being stored at the end of the allocation that it has now. */
    public boolean timesOutIn(SlurmJob slurmJob) {
        return state == State.TIMEOUT && restarts == slurmJob.restarts();
    }

    public boolean isProtected() {
        return state == State.PROTECTED || flags.contains(Flag.PROTECTED);
    }

    /** Returns whether a stored job with this ticket has died, and would restart without the order of a person. */
    public boolean isOfRestart() {
        return state == State.PROTECTED || flags.contains(Flag.RESTART);
    }

    /** Returns whether a job's ticket has a flag. */
    public static boolean has(SlurmJob slurmJob, Flag flag) {
        return of(slurmJob).filter(ticket -> ticket.flags.contains(flag)).isPresent();
    }

    public boolean goesFirst() {
        return flags.contains(Flag.FIRST);
    }

    public Ticket with(State next) {
        return new Ticket(job, next, restarts, terms, flags, leftSeconds, moreSeconds, grantedSeconds, keptSeconds);
    }

    public Ticket with(Flag flag) {
        return new Ticket(
                job,
                state,
                restarts,
                terms,
                Stream.concat(flags.stream(), Stream.of(flag)).collect(Collectors.toSet()),
                leftSeconds,
                moreSeconds,
                grantedSeconds,
                keptSeconds);
    }

    public Ticket without(Flag flag) {
        return new Ticket(
                job,
                state,
                restarts,
                terms,
                flags.stream().filter(other -> other != flag).collect(Collectors.toSet()),
                leftSeconds,
                moreSeconds,
                grantedSeconds,
                keptSeconds);
    }

    public Ticket keptUntil(long seconds) {
        return new Ticket(job, state, restarts, terms, flags, leftSeconds, moreSeconds, grantedSeconds, seconds);
    }

    public Ticket withRestarts(int count) {
        return new Ticket(job, state, count, terms, flags, leftSeconds, moreSeconds, grantedSeconds, keptSeconds);
    }

    public Ticket withTimesOf(Ticket other) {
        return new Ticket(
                job,
                state,
                restarts,
                other.terms,
                flags,
                other.leftSeconds,
                other.moreSeconds,
                other.grantedSeconds,
                keptSeconds);
    }

    public Ticket withTime(long left, long more) {
        return new Ticket(job, state, restarts, terms, flags, left, more, grantedSeconds, keptSeconds);
    }

    /** Returns this ticket with another {@link Terms#setMinutes}. */
    public Ticket withSetLimit(long minutes) {
        return new Ticket(
                job,
                state,
                restarts,
                terms.withLimits(terms.limitMinutes, minutes),
                flags,
                leftSeconds,
                moreSeconds,
                grantedSeconds,
                keptSeconds);
    }

    /**
     * Returns this ticket with the limit that a person has given the job since Fulcrum's last change. The time used so
     * far still counts against the total time.
     */
    public Ticket following(SlurmJob slurmJob) {
        long limit = slurmJob.times().limitMinutes();
        long change = limit - terms.setMinutes;
        long rounding = isOpen() || limit == 0 ? 0 : 1; // Slurm has derived the limit of a running job from its end
        if (terms.setMinutes == 0 || Math.abs(change) <= rounding) {
            return this;
        }
        Ticket whole = resumed();
        return new Ticket(
                job,
                state,
                restarts,
                terms.withLimits(limit, limit),
                flags,
                limit == 0 || whole.leftSeconds == 0 ? 0 : Math.max(1, whole.leftSeconds + 60 * change),
                0,
                whole.grantedSeconds + 60 * Math.max(0, terms.limitMinutes - terms.setMinutes),
                keptSeconds);
    }

    /** Returns this ticket for a job that resumes from storage, and so gets its additional time. */
    public Ticket resumed() {
        return new Ticket(
                job,
                state,
                restarts,
                terms,
                flags,
                leftSeconds + moreSeconds,
                0,
                grantedSeconds + (flags.contains(Flag.ROUND) ? moreSeconds : 0),
                keptSeconds);
    }
}
