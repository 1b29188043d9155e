package org.fulcrum.runtime.log;

import org.slf4j.Marker;
import org.slf4j.MarkerFactory;

/**
 * The names of log events. Each entry of level info or above has one as its marker. Administrators filter by these
 * names, so a name never changes. Their meanings are in docs/reference/log-events.md.
 */
public final class LogEvent {
    public static final Marker NODE_STARTED = MarkerFactory.getMarker("node.started");
    public static final Marker NODE_STOPPING = MarkerFactory.getMarker("node.stopping");
    public static final Marker NODE_STOPPED = MarkerFactory.getMarker("node.stopped");
    public static final Marker NODE_STOP_TIMEOUT = MarkerFactory.getMarker("node.stop-timeout");
    public static final Marker NODE_LIMITED = MarkerFactory.getMarker("node.limited");
    public static final Marker NODE_WARM_UP = MarkerFactory.getMarker("node.warm-up");
    public static final Marker NODE_SPEED = MarkerFactory.getMarker("node.speed");
    public static final Marker NODE_AVAILABILITY = MarkerFactory.getMarker("node.availability");
    public static final Marker NODE_RECORDING = MarkerFactory.getMarker("node.recording");
    public static final Marker CONFIG_RELOADED = MarkerFactory.getMarker("config.reloaded");
    public static final Marker CONFIG_REJECTED = MarkerFactory.getMarker("config.rejected");
    public static final Marker CONFIG_SUSPECT = MarkerFactory.getMarker("config.suspect");
    public static final Marker NODE_ALONE = MarkerFactory.getMarker("node.alone");
    public static final Marker POLICY_CHANGED = MarkerFactory.getMarker("policy.changed");
    public static final Marker MEMBER_APPEARED = MarkerFactory.getMarker("member.appeared");
    public static final Marker MEMBER_RESTARTED = MarkerFactory.getMarker("member.restarted");
    public static final Marker MEMBER_LEFT = MarkerFactory.getMarker("member.left");
    public static final Marker MEMBER_LOST = MarkerFactory.getMarker("member.lost");
    public static final Marker MEMBER_DUPLICATE = MarkerFactory.getMarker("member.duplicate");
    public static final Marker GROUP_CHANGED = MarkerFactory.getMarker("group.changed");
    public static final Marker MOVE_DECIDED = MarkerFactory.getMarker("move.decided");
    public static final Marker MPI_PLAN_CHECKED = MarkerFactory.getMarker("mpi.plan-checked");
    public static final Marker MOVE_DONE = MarkerFactory.getMarker("move.done");
    public static final Marker MOVE_FAILED = MarkerFactory.getMarker("move.failed");
    public static final Marker METRICS_FAILED = MarkerFactory.getMarker("metrics.failed");
    public static final Marker PLACEMENT_SKIPPED = MarkerFactory.getMarker("placement.skipped");
    public static final Marker PROGRAM_LOST = MarkerFactory.getMarker("program.lost");
    public static final Marker PROGRAM_ENDED = MarkerFactory.getMarker("program.ended");
    public static final Marker PROGRAM_RECOVERED = MarkerFactory.getMarker("program.recovered");
    public static final Marker HOST_DISCONNECTED = MarkerFactory.getMarker("host.disconnected");
    public static final Marker JOB_STARTED = MarkerFactory.getMarker("job.started");
    public static final Marker JOB_MOVED = MarkerFactory.getMarker("job.moved");
    public static final Marker JOB_MOVE_FAILED = MarkerFactory.getMarker("job.move-failed");
    public static final Marker JOB_ARRIVED = MarkerFactory.getMarker("job.arrived");
    public static final Marker JOB_STORED = MarkerFactory.getMarker("job.stored");
    public static final Marker JOB_RESUMED = MarkerFactory.getMarker("job.resumed");
    public static final Marker JOB_STORED_LONG = MarkerFactory.getMarker("job.stored-long");
    public static final Marker JOB_RESOLVED = MarkerFactory.getMarker("job.resolved");
    public static final Marker JOB_UNPROTECTED = MarkerFactory.getMarker("job.unprotected");
    public static final Marker JOB_LEASE_ENDED = MarkerFactory.getMarker("job.lease-ended");
    public static final Marker JOB_LOST = MarkerFactory.getMarker("job.lost");
    public static final Marker FENCE_STARTED = MarkerFactory.getMarker("fence.started");
    public static final Marker FENCE_DONE = MarkerFactory.getMarker("fence.done");
    public static final Marker FENCE_FAILED = MarkerFactory.getMarker("fence.failed");
    public static final Marker FENCE_SKIPPED = MarkerFactory.getMarker("fence.skipped");
    public static final Marker REBOOT_STEP = MarkerFactory.getMarker("reboot.step");
    public static final Marker REBOOT_FAILED = MarkerFactory.getMarker("reboot.failed");
    public static final Marker SLURM_STATE = MarkerFactory.getMarker("slurm.state");
    public static final Marker SLURM_HANDOVER = MarkerFactory.getMarker("slurm.handover");
    public static final Marker SLURM_ROOM = MarkerFactory.getMarker("slurm.room");
    public static final Marker SLURM_FAILED = MarkerFactory.getMarker("slurm.failed");
    public static final Marker GUEST_KILLED = MarkerFactory.getMarker("guest.killed");
    public static final Marker GUEST_DISTURBED = MarkerFactory.getMarker("guest.disturbed");
    public static final Marker HOME_DISCONNECTED = MarkerFactory.getMarker("home.disconnected");
    public static final Marker HOME_RECONNECTED = MarkerFactory.getMarker("home.reconnected");
    public static final Marker AUDIT = MarkerFactory.getMarker("audit");
    public static final Marker SECURITY_OFF = MarkerFactory.getMarker("security.off");
    public static final Marker KEYS_RELOADED = MarkerFactory.getMarker("keys.reloaded");
    public static final Marker KEYS_REJECTED = MarkerFactory.getMarker("keys.rejected");
    public static final Marker ACCOUNT_LOOKUP_FAILED = MarkerFactory.getMarker("account.lookup-failed");
    public static final Marker CALL_REFUSED = MarkerFactory.getMarker("call.refused");
    public static final Marker REQUEST_REFUSED = MarkerFactory.getMarker("request.refused");
    public static final Marker CONNECTION_REFUSED = MarkerFactory.getMarker("connection.refused");
    public static final Marker MESSAGE_DROPPED = MarkerFactory.getMarker("message.dropped");
    public static final Marker NETWORK_ERROR = MarkerFactory.getMarker("network.error");
    public static final Marker FILE_ERROR = MarkerFactory.getMarker("file.error");
    public static final Marker MAILBOX_ERROR = MarkerFactory.getMarker("mailbox.error");
    public static final Marker INTERNAL_ERROR = MarkerFactory.getMarker("internal.error");
    public static final Marker FAULT_INJECTED = MarkerFactory.getMarker("fault.injected");

    private LogEvent() {}
}
