package org.fulcrum.runtime.move;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.core.balance.MoveLimits;
import org.fulcrum.runtime.guest.GuestRestraint;
import org.fulcrum.runtime.guest.pending.CallTotals;
import org.fulcrum.runtime.mailbox.MailLane;
import org.fulcrum.runtime.mailbox.MailboxLocation;
import org.fulcrum.runtime.mailbox.MailboxQuery;
import org.fulcrum.runtime.mailbox.RankReading;
import org.fulcrum.runtime.move.process.ProcessStatus;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.NodeReading;
import org.fulcrum.runtime.platform.SiteUser;

/** Manages the processes whose home is this node, and the bodies that this node hosts. Thread-safe. */
public interface Engine {
    /**
     * A body that this node hosts.
     *
     * @param key process that the body belongs to
     * @param localPid pid of the body in this node's PID namespace, for measuring CPU and memory
     * @param calls totals of the system calls that the body has forwarded from this node
     */
    record GuestProcess(ProcessKey key, int localPid, CallTotals calls) {}

    /**
     * A move that has ended.
     *
     * @param process the process after the move
     * @param homecoming whether the program needed its home node, or one of its two nodes stopped
     */
    record EndedMove(Activity activity, MoveOrder order, ProcessStatus process, boolean homecoming) {}

    /**
     * Starts to manage a process of this node, after checking that the process exists and may be managed.
     *
     * @param callerUid user id of the caller; a caller other than root may register only its own processes
     * @param terms changes to the terms that the process inherits from its nearest managed ancestor, or else to the
     *     default terms
     * @throws OperatorException {@code unknown-process}, {@code not-yours}, {@code not-manageable}, {@code privileged}
     */
    ProcessKey register(int pid, int callerUid, ProcessTerms.Change terms) throws OperatorException;

    /**
     * Returns what this node knows about the location of a mailbox. The mailbox may have moved again before the answer
     * arrives.
     */
    MailboxLocation locateMailbox(MailboxQuery query);

    /**
     * Returns the directory on this node for the mailboxes of the process's owner. Creates the directory if it is
     * missing (docs/engineers/messages.md).
     *
     * @throws OperatorException if the process is unknown or the directory cannot be created
     */
    Path mailboxDirectory(int pid) throws OperatorException;

    /** Returns how messages to and from the processes on this node travel now, one lane per sender and receiver. */
    List<MailLane> mailLanes();

    /** Reads the counters of the wanted processes, as far as they are MPI ranks that run on this node. */
    List<RankReading> ranks(Predicate<ProcessKey> isWanted);

    /**
     * Changes the terms of a process whose home is this node, and saves them.
     *
     * @param callerUid user id of the caller: the owner or root
     * @return the new terms
     * @throws OperatorException {@code unknown-process}; {@code not-root} if only root may make this change;
     *     {@code not-kept} if the terms cannot be saved. The terms are then unchanged
     */
    ProcessTerms changeTerms(int pid, int callerUid, ProcessTerms.Change change) throws OperatorException;

    /**
     * Returns the managed processes whose home is this node, sorted by pid. An ended process disappears from the list
     * within 1 s.
     */
    List<ProcessStatus> homeProcesses();

    /** Returns one of the {@link #homeProcesses}. */
    Optional<ProcessStatus> homeProcess(int pid);

    /** Returns the bodies that this node hosts. */
    List<GuestProcess> guests();

    /** Restrains a guest, if it runs on this node. Does not block. */
    void restrain(ProcessKey guest, GuestRestraint restraint);

    /** Returns the number of bodies that are being built. To miss none, call this before {@link #guests}. */
    int arrivingGuests();

    /**
     * Runs the preflight of a move, which changes nothing.
     *
     * @param node the target node; if empty, only the checks that do not depend on a target are made
     * @param measures whether to measure how fast the process writes, which takes 0.2 s
     * @throws OperatorException {@code unknown-process}, {@code unknown-node}
     */
    Verdict explain(int pid, Optional<String> node, boolean measures) throws OperatorException;

    /**
     * Cancels the move of a process, or of the job that begins with this process. Returns the target of that move.
     *
     * @param isOperator whether the caller may also cancel a move that a node needs, as in a drain
     * @throws OperatorException {@code not-moving}, {@code too-late}, {@code not-now}, {@code not-root}
     */
    String cancel(int pid, String by, boolean isOperator) throws OperatorException;

    /** Sets the source of the policy's limits for moves. */
    void setLimits(Supplier<MoveLimits> limits);

    /** Sets the source from which estimates get the load of a named node. */
    void setReadings(Function<String, NodeReading> readings);

    /**
     * Returns whether a managed process has more rights than its user: setuid, setgid or capabilities. Only
     * administrators may order moves of such a process. Returns false for an unknown process.
     */
    boolean isPrivileged(int pid);

    /** Orders a move of a process whose home is this node. If {@code node} is this node, the process moves home. */
    CompletableFuture<MoveResult> move(int pid, String node, MoveOrder order);

    /** Like {@link #move}, for a caller who is no administrator. The move fails if the process becomes privileged. */
    CompletableFuture<MoveResult> moveUnprivileged(int pid, String node, MoveOrder order);

    /**
     * Returns the processor features that a process may have chosen to use.
     *
     * @throws OperatorException {@code unknown-process}
     */
    CpuFeatures cpuNeeds(int pid) throws OperatorException;

    /**
     * Asks a node which of a process's mapped files it lacks, and returns their size in bytes. Waits at most 1 s. Both
     * nodes start to compute the hashes that the comparison needs.
     */
    long missingFileBytes(int pid, String node);

    /**
     * Compares a file of another node with this node's file of the same path. Does not read the file. A file that the
     * user may not read counts as different.
     */
    FileIdentity.Match compareFile(SiteUser user, FileIdentity file);

    /**
     * Closes this node to guests for the given reason, or opens the node again if {@code reason} is empty. Processes
     * whose home is this node may always move home.
     */
    void setGuestRefusal(Optional<String> reason);

    /**
     * Sets a further check for arriving guests, for example for those that another node moves automatically. The check
     * returns the reason for a refusal, or empty. The check must not block.
     */
    void setGuestCheck(Function<Reservation.Request, Optional<String>> check);

    /**
     * Answers whether a process may move to this node. The request comes from another node or from this node itself.
     */
    Reservation.Reply reserve(Reservation.Request request);

    /** Returns the moves in progress and the latest completed moves, newest first, at most 64 in total. */
    List<Activity> activities();

    /**
     * Sets the listener that is called after each change of {@link #homeProcesses}, {@link #guests} or
     * {@link #activities}. The new listener replaces the previous listener.
     */
    void onChange(Consumer<Engine> listener);

    /**
     * Sets the listener that is called when a descendant of a managed process becomes managed too. The new listener
     * replaces the previous listener.
     */
    void onNewDescendant(Consumer<ProcessKey> listener);

    /**
     * Sets the listener that receives the word of the {@code MoveCause} and the result of each move. The listener must
     * not block.
     */
    void onMoveEnd(BiConsumer<String, MoveResult> listener);

    /** Sets the listener that receives the details of each move that has ended. The listener must not block. */
    void onEndedMove(Consumer<EndedMove> listener);

    /** Returns the number of system calls that all deputies have executed since the start of this runtime. */
    long forwardedCalls();

    /** Returns the number of own processes that were lost since the start of this runtime. */
    long lostProcesses();

    /**
     * Sends the guests home, and stops the engine. Ends guests that cannot leave within 5 min.
     *
     * @param ownStayAway whether this node's own processes stay on their hosts for the next runtime; otherwise they
     *     come home
     */
    void stop(boolean ownStayAway);
}
