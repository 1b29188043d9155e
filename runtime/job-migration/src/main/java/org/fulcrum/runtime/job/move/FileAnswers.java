package org.fulcrum.runtime.job.move;

import static org.fulcrum.runtime.abi.OpenFlags.O_PATH;
import static org.fulcrum.runtime.abi.OpenFlags.R_OK;

import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.container.ImageServers;
import org.fulcrum.runtime.job.examination.SharingProof;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.JobUser;
import org.jspecify.annotations.Nullable;

/** Answers the questions of another node about the files of this node, with the rights of a job's user. */
public final class FileAnswers implements AutoCloseable {
    private final JobContext context;
    private final JobUser user;
    private final Supplier<Agent> roots;
    private @Nullable UserAgent agent;

    /** At the first question, takes over the agent of root that {@code roots} returns. */
    public FileAnswers(JobContext context, JobUser user, Supplier<Agent> roots) {
        this.roots = roots;
        this.context = context;
        this.user = user;
    }

    UserAgent agent() {
        if (agent == null) {
            agent = new UserAgent(roots.get(), user, 0);
        }
        return agent;
    }

    /** Returns the answer to a message. */
    public JobMessage to(JobMessage question) throws IOException {
        return switch (question) {
            case JobMessage.FindLock lock ->
                new JobMessage.Found(SharingProof.findsLock(agent(), lock.path(), lock.offset()));
            case JobMessage.FindFile file ->
                new JobMessage.Found(
                        FileStatus.fromServer(agent(), file.path()).isPresent(),
                        FileStatus.mountOf(agent(), file.path()));
            case JobMessage.FindRoom room ->
                new JobMessage.Rooms(room.directories().stream()
                        .filter(context.home().scratchDirectories()::contains)
                        .flatMap(directory -> FileCalls.roomIn(agent(), directory).stream())
                        .toList());
            case JobMessage.Compare compare ->
                new JobMessage.Compared(
                        compare.files().stream().map(this::compare).toList());
            case JobMessage.CheckImages images ->
                new JobMessage.Answer(imageBlockers(context, user, images.servers()), List.of());
            default -> throw new IOException("received a message that does not belong to a move");
        };
    }

    static List<Reason> imageBlockers(JobContext context, JobUser user, List<String> servers) {
        try (UserAgent probe = context.agentOf(user, 0)) {
            return ImageServers.obstacle(probe, servers).stream()
                    .map(cause -> Obstacle.TARGET.blocker(
                            context.self() + " cannot mount the image of Apptainer, because " + cause))
                    .toList();
        }
    }

    /** Compares a file of another node with the local file of the same path, if the user may read that file. */
    private FileIdentity.Match compare(FileIdentity other) {
        try (DescriptorPool found = new DescriptorPool()) {
            int fd = agent().call(Nr.ACCESS, other.path(), R_OK) == 0
                    ? found.add(agent().tryOpen(other.path(), O_PATH))
                    : -1;
            return fd < 0
                    ? FileIdentity.Match.DIFFERENT
                    : context.moves().hashes().compare(other, "/proc/self/fd/" + fd);
        }
    }

    @Override
    public void close() {
        if (agent != null) {
            agent.close();
        }
    }
}
