package org.fulcrum.runtime.archive;

import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.job.JobName;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.member.membership.Visibility;

/**
 * A job in an event, a loss or a snapshot. The names of the components are the keys of the stored formats.
 *
 * @param id empty for one of the user's jobs that is not known more exactly
 * @param slurmId empty if the job is no job of Slurm
 * @param isProtected whether the job restarts after the crash of its home; release 0.2 omits this key
 */
record JobLabel(
        String id,
        String slurmId,
        String name,
        String command,
        int uid,
        String user,
        int firstPid,
        boolean isProtected) {
    private static final int MAX_CHARS = 100;

    JobLabel {
        PackedJson.requireFields(id, slurmId, user);
        name = PlainText.shortened(name, MAX_CHARS);
        command = PlainText.shortened(command, MAX_CHARS);
    }

    static JobLabel of(Job job) {
        return new JobLabel(
                job.id(),
                job.slurmId(),
                job.name(),
                job.command(),
                job.uid(),
                job.user(),
                job.firstPid(),
                job.isProtected());
    }

    /** A name can reveal as much as an argument. */
    JobLabel visibleTo(Visibility view) {
        return view.reader().seesArgumentsOf(uid)
                ? this
                : new JobLabel(id, slurmId, "", view.command(uid, command), uid, user, firstPid, isProtected);
    }

    JobName toName() {
        return new JobName(id, Job.title(slurmId, name), command);
    }
}
