package org.fulcrum.runtime.job.store;

import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.job.JobFindings;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.platform.Numbered;

/** The shared files that a stored job has open, as they were when it was frozen. An entry before its description. */
public record FileVersions(@Numbered(1) List<Version> files) {
    /** The name of the entry. */
    public static final String ENTRY = "versions";

    /**
     * One regular file. {@code isOfPeers} means that the other parts of the job may write it while this part is stored.
     */
    public record Version(
            @Numbered(1) String path,
            @Numbered(2) long size,
            @Numbered(3) long modifiedNanos,
            @Numbered(value = 4, optional = true) boolean isOfPeers) {}

    /** Asks the file servers about some paths. */
    public static FileVersions of(UserAgent agent, List<String> paths, Set<String> ofPeers) {
        return new FileVersions(paths.stream()
                .distinct()
                .flatMap(path -> versionOf(agent, path, ofPeers.contains(path)).stream())
                .toList());
    }

    private static Optional<Version> versionOf(UserAgent agent, String path, boolean isOfPeers) {
        return FileStatus.fromServer(agent, path)
                .filter(status -> status.type() == S_IFREG)
                .map(status -> new Version(path, status.size(), status.modifiedNanos(), isOfPeers));
    }

    /** Refuses a job whose files have changed, unless {@code accepts}. Returns a warning about the accepted ones. */
    public Optional<Reason> check(UserAgent agent, boolean accepts) throws JobRefused {
        Set<String> ofPeers =
                files.stream().filter(Version::isOfPeers).map(Version::path).collect(Collectors.toSet());
        Map<String, Version> now = of(agent, files.stream().map(Version::path).toList(), ofPeers).files.stream()
                .collect(Collectors.toMap(Version::path, file -> file));
        List<String> missing = files.stream()
                .map(Version::path)
                .filter(path -> !now.containsKey(path))
                .toList();
        List<String> changed = files.stream()
                .filter(file -> !file.equals(now.get(file.path)))
                .map(Version::path)
                .toList();
        if (!missing.isEmpty()) {
            throw new JobRefused(
                    Obstacle.CHANGED_FILE,
                    "the job has files open that this node does not find: "
                            + PlainText.ofBytes(JobFindings.some(missing))
                            + "; create them again, and resume with --force");
        }
        String text = "the job has files open that have changed while it was stored: "
                + PlainText.ofBytes(JobFindings.some(changed));
        if (!ofPeers.containsAll(changed) && !accepts) {
            throw new JobRefused(Obstacle.CHANGED_FILE, text + "; use `fulcrum resume --force` to accept that");
        }
        return Optional.of(Obstacle.CHANGED_FILE.warning(text)).filter(_ -> !changed.isEmpty());
    }
}
