package org.fulcrum.runtime.job.examination;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.job.Relay;
import org.fulcrum.runtime.job.container.Container;
import org.fulcrum.runtime.job.container.ContainerImage;
import org.fulcrum.runtime.job.holding.JobFile;
import org.fulcrum.runtime.job.holding.UsedFile;
import org.fulcrum.runtime.job.ipc.SystemVObjects;
import org.fulcrum.runtime.job.scratch.ScratchEntry;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;

/**
 * The result of one examination of a job. Must be closed soon.
 *
 * @param scratchPathOf returns the path under which a file is among the scratch entries
 * @param files the source of each of the inventory's files
 * @param relays the relays that the job has from earlier moves
 */
public record Examination(
        JobInventory inventory,
        List<ScratchEntry> scratch,
        Function<FileStatus, Optional<String>> scratchPathOf,
        List<JobFile> files,
        List<ContainerFiles> containers,
        SystemVObjects systemV,
        List<Relay> relays)
        implements AutoCloseable {
    /** Returns the blockers and warnings. */
    public List<Reason> reasons() {
        return inventory.findings().reasons();
    }

    /** Returns the size of the files that must be copied, or of those among them that are memory. */
    public long fileBytes(boolean onlyMemory) {
        return systemV.usedBytes()
                + containers.stream().mapToLong(ContainerFiles::usedBytes).sum()
                + scratch.stream()
                        .filter(entry ->
                                entry.hasContent() && (!onlyMemory || FileCalls.isIn(entry.path(), "/dev/shm")))
                        .mapToLong(ScratchEntry::usedBytes)
                        .sum()
                + inventory.files().stream()
                        .filter(file -> onlyMemory
                                ? files.get(file.index()) instanceof JobFile.Memory
                                : files.get(file.index()).isCopied())
                        .mapToLong(file -> file.status().usedBytes())
                        .sum();
    }

    /** Returns whether the job has locks that processes on other nodes could take during a move. */
    public boolean hasSharedLocks() {
        return inventory.files().stream()
                .anyMatch(file ->
                        file.has(UsedFile.Use.LOCKED) && files.get(file.index()).isShared());
    }

    /** Returns the containers as the image describes them. */
    public List<Container> describeContainers() {
        return containers.stream()
                .map(container -> container.describe(inventory.files(), files))
                .toList();
    }

    /** Returns the programs that serve the images of containers. */
    public List<String> imageServers() {
        return containers.stream()
                .flatMap(container -> container.session().stream())
                .flatMap(session -> session.server().stream())
                .map(ContainerImage.Server::program)
                .distinct()
                .toList();
    }

    @Override
    public void close() {
        containers.forEach(ContainerFiles::close);
        inventory.close();
    }
}
