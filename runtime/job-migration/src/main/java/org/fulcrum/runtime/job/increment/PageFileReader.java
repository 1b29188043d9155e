package org.fulcrum.runtime.job.increment;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.job.copy.JobBuilder;
import org.fulcrum.runtime.job.copy.NewFiles;
import org.fulcrum.runtime.job.copy.Staging;
import org.fulcrum.runtime.job.family.EarlyFamily;
import org.fulcrum.runtime.job.family.EarlyProcesses;
import org.fulcrum.runtime.job.family.FamilyPlan;
import org.fulcrum.runtime.job.family.MemberWorkers;
import org.fulcrum.runtime.job.image.Entries;
import org.fulcrum.runtime.job.image.ImageReader;
import org.fulcrum.runtime.job.image.JobImage;
import org.fulcrum.runtime.job.image.NumberedCodec;
import org.fulcrum.runtime.job.image.ProcessMemory;
import org.fulcrum.runtime.job.store.BlockObserver;
import org.fulcrum.runtime.job.store.ImageDirectory;
import org.fulcrum.runtime.job.store.SealedReader;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.memory.StagedMemory;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.platform.AreaPages;
import org.fulcrum.runtime.platform.PageRuns;

/** Reads the page files of a checkpoint into new processes and files, for a builder. Used by one thread. */
public final class PageFileReader implements JobBuilder.StagingSource, AutoCloseable {
    private final PageIndex index;
    private final List<StoredJob.PageFile> files;
    private final Place place;
    private final Map<Integer, StagedMemory> memories = new HashMap<>();
    private final Map<String, Integer> copiesByEntry = new HashMap<>();
    private Optional<EarlyProcesses> early = Optional.empty();

    /**
     * Where the job is built.
     *
     * @param root an agent of root, from which the job descends
     * @param agent has the rights of the job's user; nothing else may use it
     */
    public record Place(
            Agent root,
            EarlyProcesses.Confinement confinement,
            UserAgent agent,
            ImageDirectory directory,
            BlockObserver observer) {}

    /** Reads the index, if the label has page files. The index must be the next entry of the image. */
    public PageFileReader(StoredJob label, ImageReader image, Place place) throws IOException {
        this.place = place;
        files = label.pageFiles();
        index = files.isEmpty()
                ? PageIndex.NONE
                : NumberedCodec.decode(PageIndex.class, image.readRecord(PageIndex.ENTRY));
    }

    @Override
    public Staging stagingFor(JobImage image) throws IOException {
        if (!index.earlyPids().isEmpty() || !index.carriedPids().isEmpty()) {
            stageMemories(image);
        }
        Map<Integer, Integer> copiesByIndex = new HashMap<>();
        for (PageIndex.Copy copy : index.copies()) {
            copiesByIndex.put(
                    copy.index(),
                    copiesByEntry.computeIfAbsent(copy.entry(), _ -> NewFiles.createMemory(place.agent, "copy")));
        }
        try (MemberWorkers creation = new MemberWorkers()) {
            CompletableFuture<?> unusedEnd =
                    creation.start(() -> memories.values().forEach(StagedMemory::createPages));
            readFiles();
            creation.awaitAll();
        }
        return new Staging(early, memories, copiesByIndex, Map.of());
    }

    private void readFiles() throws IOException {
        long doneBytes = 0;
        for (int i = 0; i < files.size(); i++) {
            long earlierBytes = doneBytes;
            try (SealedReader reader =
                    place.directory.readPages(files.get(i), bytes -> place.observer.reached(earlierBytes + bytes))) {
                read(reader, i);
            }
            doneBytes += files.get(i).seal().fileBytes();
        }
    }

    private void stageMemories(JobImage image) throws IOException {
        EarlyFamily family = EarlyFamily.of(
                FamilyPlan.of(image.family(), image.firstPid()),
                Stream.concat(index.earlyPids().stream(), index.carriedPids().stream())
                        .collect(Collectors.toSet()),
                image.pidsInContainers());
        EarlyProcesses processes =
                new EarlyProcesses(place.root, family, image.time().clocks(), place.confinement);
        early = Optional.of(processes);
        for (PageIndex.Memory memory : index.memories()) {
            StagedMemory staged = processes.stage(memory.pid());
            memories.put(memory.pid(), staged);
            staged.arrange(new AreaPages(memory.areas(), index.pagesFrom(0, memory.pid())));
        }
    }

    private void read(SealedReader reader, int file) throws IOException {
        PageIndex.Contents contents = index.files().get(file);
        Map<String, Integer> pidsByEntry = contents.used().stream()
                .collect(Collectors.toMap(used -> Entries.pages(used.pid()), PageIndex.Pages::pid));
        for (String entry : contents.entries()) {
            Integer copy = copiesByEntry.get(entry);
            Integer pid = pidsByEntry.get(entry);
            if (copy != null) {
                boolean unusedExists = reader.readFile(entry, copy);
            } else if (pid != null) {
                // Long writes are quicker, so they include the pages that a later file overwrites.
                readPages(reader, pid, index.pagesFrom(file, pid));
            } else {
                long unusedSize = reader.readContent(entry, (_, _, _) -> {});
            }
        }
    }

    private void readPages(SealedReader reader, int pid, PageRuns wanted) throws IOException {
        StagedMemory staged = Objects.requireNonNull(memories.get(pid));
        try (ProcessMemory process = new ProcessMemory(early.orElseThrow().localPid(pid))) {
            StagedMemory.Copier copier = (to, from, length) -> {
                process.write(to, from, (int) length);
                return length;
            };
            long unusedSize = reader.readContent(
                    Entries.pages(pid),
                    new PageFilter(wanted, (address, from, length) -> staged.write(address, from, length, copier)));
        }
    }

    /** Must precede the start of the processes, because a file that is open for writing cannot be a program. */
    public void closeCopies() {
        copiesByEntry.values().forEach(Descriptors::close);
        copiesByEntry.clear();
    }

    @Override
    public void close() {
        closeCopies();
        memories.values().forEach(StagedMemory::close);
        early.ifPresent(EarlyProcesses::close);
    }
}
