package org.fulcrum.runtime.move.steps;

import java.util.List;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.move.process.HostLink;
import org.fulcrum.runtime.move.process.ManagedProcess;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.platform.FileIdentity;

/**
 * Chooses the source, the target and the commit of a {@link Move}, and carries the move out. Thread-safe.
 *
 * @param context objects that every move uses
 * @param streamAddress address at which hosts reach the stream port of this node
 * @param events receives the events of new bodies
 */
public record Moves(MoveContext context, String streamAddress, HostLink.Events events) {
    /**
     * Moves a process to the node that has made a reservation for the process.
     *
     * @param files the mapped files that the node may replace by its own copies; all others travel
     */
    public MoveResult toHost(
            ManagedProcess process, Reservation.Reply reservation, List<FileIdentity> files, MoveProgress progress) {
        NewBody body = new NewBody(process, reservation, files, events, progress, context);
        ManagedProcess.Away away = process.away();
        if (away == null) {
            HomeSource source = new HomeSource(process, progress, context);
            return carryOut(process, source, body, new Departure(process, source, body, context), progress);
        }
        HostSource source = new HostSource(process, away, progress, context.server());
        return carryOut(process, source, body, new OnwardMove(process, away, body, context), progress);
    }

    /** Brings a process home. */
    public MoveResult toHome(ManagedProcess process, ManagedProcess.Away away, MoveProgress progress) {
        HostSource source = new HostSource(process, away, progress, context.server());
        DeputyTarget deputy = new DeputyTarget(process, away, progress, streamAddress, context);
        return carryOut(process, source, deputy, new Homecoming(process, deputy, progress, context), progress);
    }

    private MoveResult carryOut(
            ManagedProcess process, MoveSource source, MoveTarget target, MoveCommit commit, MoveProgress progress) {
        return MoveEnd.resultOf(
                process, new Move(source, target, commit, progress, context.faults()::reached), progress);
    }
}
