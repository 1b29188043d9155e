package org.fulcrum.runtime.move.job;

import static org.fulcrum.runtime.abi.StatLayout.S_IFDIR;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.job.ScratchWriter;
import org.fulcrum.runtime.platform.job.ScratchEntry;

/**
 * Repeats at the first home what a job has done to its scratch files elsewhere. A file that has also changed here
 * stays, and the job's version gets the job's id as a suffix. A repetition after a failure changes nothing more.
 */
final class ScratchReturn {
    private final JobLink link;
    private final UserAgent agent;
    private final ScratchWriter writer;
    private final String suffix;
    private final long startedNanos;
    private final SequencedMap<String, ScratchEntry> sent = new LinkedHashMap<>();

    ScratchReturn(JobLink link, UserAgent agent, MoveRecord departure) {
        this.link = link;
        this.agent = agent;
        writer = new ScratchWriter(agent);
        startedNanos = TimeUnit.MILLISECONDS.toNanos(departure.job().startedMillis());
        suffix = "." + departure.job().id();
        departure.copy().scratch().forEach(entry -> sent.put(entry.path(), entry));
    }

    void copy(JobMessage.Ended end, List<String> scratchDirectories) throws IOException {
        Set<String> remaining =
                end.scratch().stream().map(entry -> entry.type() + entry.path()).collect(Collectors.toSet());
        for (ScratchEntry old : sent.reversed().values()) {
            // A directory that is not listed was lost with its machine, and not emptied by the job.
            boolean isListed = end.directories().stream().anyMatch(directory -> FileCalls.isIn(old.path(), directory));
            if (isListed && !remaining.contains(old.type() + old.path()) && isHere(old)) {
                agent.call(old.type() == S_IFDIR ? Nr.RMDIR : Nr.UNLINK, old.path());
            }
        }
        List<ScratchEntry> changed = end.scratch().stream()
                .filter(entry -> !entry.equals(sent.get(entry.path())))
                .toList();
        for (ScratchEntry entry : changed) {
            if (entry.path().contains("/../")
                    || scratchDirectories.stream().noneMatch(directory -> FileCalls.isIn(entry.path(), directory))) {
                throw new IllegalArgumentException(entry.path() + " is no scratch file");
            }
            if (!isHere(entry)) {
                create(entry);
            }
        }
        changed.reversed().stream().filter(this::isHere).forEach(entry -> writer.finish(entry, entry.path()));
    }

    private boolean isHere(ScratchEntry entry) {
        return FileStatus.of(agent, entry.path())
                .filter(status -> status.type() == entry.type())
                .filter(status -> entry.type() == S_IFDIR
                        || status.size() == entry.size() && status.modifiedNanos() == entry.modifiedNanos())
                .isPresent();
    }

    private void create(ScratchEntry entry) throws IOException {
        ScratchEntry old = sent.get(entry.path());
        boolean mayReplace = FileStatus.of(agent, entry.path())
                .map(status -> old == null ? status.changedNanos() < startedNanos : isHere(old))
                .orElse(true);
        String path = entry.type() == S_IFDIR ? entry.path() : entry.path() + suffix;
        if (entry.type() != S_IFDIR) {
            agent.call(Nr.UNLINK, path);
        }
        writer.create(entry, path, fd -> {
            link.send(new JobMessage.Fetch(entry.path()));
            return link.receiveFile(fd);
        });
        if (entry.type() != S_IFDIR) {
            writer.finish(entry, path);
            if (mayReplace) {
                agent.require("replacing " + entry.path(), Nr.RENAME, path, entry.path());
            }
        }
    }
}
