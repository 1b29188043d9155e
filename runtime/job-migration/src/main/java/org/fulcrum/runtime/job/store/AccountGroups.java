package org.fulcrum.runtime.job.store;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.linux.sys.ChildProcesses;
import org.fulcrum.runtime.platform.JobUser;

/** Keeps a stored job from using a group that its user has lost meanwhile. */
public final class AccountGroups {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private AccountGroups() {}

    /** Returns the groups of a user's account; none if there is no such account. */
    public static List<Integer> of(int uid) throws IOException {
        ProcessBuilder command = new ProcessBuilder("id", "-G", "--", Integer.toUnsignedString(uid))
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        String output = ChildProcesses.run(command, TIMEOUT)
                .orElseThrow(() -> new IOException("cannot look up the groups of user " + uid + " within 30 s"))
                .output();
        return Stream.of(output.strip().split(" "))
                .filter(word -> word.matches("[0-9]+"))
                .map(Integer::parseUnsignedInt)
                .toList();
    }

    /** Returns the user of a job without the groups that the account had before, but not now. */
    public static JobUser withoutLost(JobUser user, List<Integer> before, List<Integer> now) throws JobRefused {
        Predicate<Integer> isLost = group -> before.contains(group) && !now.contains(group);
        if (isLost.test(user.gid())) {
            throw new JobRefused(
                    Obstacle.GROUPS,
                    "the job runs with group " + user.gid() + ", to which its user no longer belongs on this node");
        }
        return new JobUser(
                user.uid(),
                user.gid(),
                user.groups().stream().filter(isLost.negate()).toList());
    }
}
