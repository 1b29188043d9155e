package org.fulcrum.runtime.jobmanager.readiness;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.readiness.Ability;
import org.fulcrum.runtime.job.examination.FileTarget;
import org.fulcrum.runtime.job.examination.Sharing;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.SystemCalls;
import org.fulcrum.runtime.linux.agent.UserAgent;

/**
 * A destination that is not asked. It has the file systems of networks, and those of some directories.
 *
 * @param sharedDirectories the directories whose file systems all nodes mount
 */
record AssumedTarget(Ability ability, List<Path> sharedDirectories) implements FileTarget {
    @Override
    public Sharing sharing(UserAgent agent) {
        return Sharing.guess(
                agent,
                sharedDirectories.stream()
                        .flatMap(directory -> FileStatus.of(SystemCalls.RUNTIME, directory + "/.").stream())
                        .map(FileStatus::device)
                        .collect(Collectors.toSet()));
    }

    @Override
    public boolean isStorage() {
        return ability != Ability.MIGRATE;
    }

    @Override
    public boolean staysOnNode() {
        return ability == Ability.PROTECT;
    }

    @Override
    public boolean assumesGuard() {
        return true;
    }
}
