package org.fulcrum.runtime.job.increment;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.fulcrum.runtime.core.precopy.CheckpointPlanner;
import org.fulcrum.runtime.job.copy.FrozenJob;
import org.fulcrum.runtime.job.copy.HeadStart;
import org.fulcrum.runtime.job.examination.Examination;
import org.fulcrum.runtime.job.examination.JobInventory;
import org.fulcrum.runtime.job.family.EarlyFamily;
import org.fulcrum.runtime.job.family.FamilyPlan;
import org.fulcrum.runtime.job.holding.JobFile;
import org.fulcrum.runtime.job.holding.UsedFile;
import org.fulcrum.runtime.job.image.Content;
import org.fulcrum.runtime.job.image.Entries;
import org.fulcrum.runtime.job.image.ProcessMemory;
import org.fulcrum.runtime.job.store.SealedWriter;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.precopy.IncrementalCopy;
import org.fulcrum.runtime.precopy.RunningProcess;

/**
 * The page files of one job, from one checkpoint to the next. A checkpoint calls the methods in their order. After a
 * failure, this object must be closed. Used by one thread at a time.
 */
public final class JobIncrements implements AutoCloseable {
    private final CheckpointPlanner planner = new CheckpointPlanner();
    private final IncrementalCopy memory = new IncrementalCopy();
    private final PageFiles files = new PageFiles();
    private EarlyFamily early = EarlyFamily.NONE;

    /** Returns the size of the parts that the next checkpoint may not have to write. */
    public long storedBytes() {
        return files.validBytes();
    }

    /**
     * Writes memory to the disk while the job runs, until the rest is worth no further round.
     *
     * @param large the processes that are worth tracking, by their pids in the job
     * @param members returns the local pids of all processes of the job
     * @return the size of the tracked memory
     */
    public long storeRounds(SealedWriter writer, Map<Integer, RunningProcess> large, Supplier<Set<Integer>> members)
            throws IOException {
        long bytes = large.values().stream()
                .mapToLong(process -> ProcFs.privateBytes(process.localPid()))
                .sum();
        memory.track(planner.begin(bytes) ? large : Map.of());
        long storedBytes = PageFiles.bytesOf(memory.current());
        memory.scan();
        planner.noteChanges(storedBytes, PageFiles.bytesOf(memory.current()));
        files.retainPages(memory.current());
        files.compact(memory::forget);
        while (planner.beginRound(PageFiles.bytesOf(memory.current()), memory.unstoredBytes())) {
            storeRound(writer, members.get());
            writer.sync();
            memory.scan();
        }
        return PageFiles.bytesOf(memory.current()) + memory.unstoredBytes();
    }

    /** Prepares the buffers for the pause. If much memory has changed, it goes there while the job still runs. */
    public void fillBuffers(SealedWriter writer, Supplier<Set<Integer>> members) throws IOException {
        memory.scan();
        if (!planner.isWorthBufferedRound(memory.unstoredBytes(), writer.bufferBytes())) {
            writer.prepare(memory.unstoredBytes());
            return;
        }
        writer.prepare(memory.unstoredBytes() + CheckpointPlanner.PAUSE_BYTES);
        memory.scan();
        long roundBytes = memory.unstoredBytes();
        storeRound(writer, members.get());
        memory.scan();
        planner.endBufferedRound(roundBytes, memory.unstoredBytes());
    }

    private void storeRound(SealedWriter writer, Set<Integer> members) throws IOException {
        memory.storeRound(
                (pid, pages, source) -> store(writer, pid, pages, Content.of(pages.bytes(), pages, source::read)),
                members);
    }

    private void store(SealedWriter writer, int pid, PageRuns pages, Content content) throws IOException {
        if (pages.count() > 0) {
            writer.writeContent(Entries.pages(pid), content);
            files.addPages(pid, pages);
        }
    }

    /** Returns the parts of the frozen job that belong into page files. */
    public HeadStart headStart(Examination frozen) {
        JobInventory inventory = frozen.inventory();
        early = EarlyFamily.of(
                FamilyPlan.of(
                        inventory.family(), inventory.pidInJob(inventory.scope().firstPid())),
                memory.ids(),
                inventory.pidsInContainers());
        return new HeadStart(
                early.stagedPids(),
                memory::selectorOf,
                preservedFiles(frozen).stream().map(UsedFile::index).toList(),
                Map.of());
    }

    private static List<UsedFile> preservedFiles(Examination frozen) {
        return frozen.inventory().files().stream()
                .filter(file -> frozen.files().get(file.index()) instanceof JobFile.Preserved)
                .toList();
    }

    /** Stores the rest of these parts while the job is frozen. Returns the index for the image. */
    public PageIndex storeRest(SealedWriter writer, FrozenJob job, LongConsumer progress) throws IOException {
        List<PageIndex.Memory> memories = new ArrayList<>();
        long doneBytes = 0;
        for (Map.Entry<Integer, IncrementalCopy.FrozenPages> process :
                memory.takeFrozen().entrySet()) {
            IncrementalCopy.FrozenPages pages = process.getValue();
            long earlierBytes = doneBytes;
            try (ProcessMemory frozen = new ProcessMemory(pages.localPid())) {
                store(
                        writer,
                        process.getKey(),
                        pages.unstored(),
                        frozen.pages(pages.unstored(), bytes -> progress.accept(earlierBytes + bytes)));
            }
            doneBytes += pages.unstored().bytes();
            memories.add(new PageIndex.Memory(process.getKey(), pages.all().areas()));
        }
        files.retainPages(memory.current());
        List<PageIndex.Copy> copies = new ArrayList<>();
        for (UsedFile file : preservedFiles(job.examination())) {
            FileStatus status = file.status();
            String entry = "copy " + status.key() + " " + status.size() + " " + status.changedNanos();
            if (!files.hasCopy(entry)) {
                job.writeCopy(writer, entry, file);
                files.addCopy(entry, status.size());
                doneBytes += status.size();
                progress.accept(doneBytes);
            }
            copies.add(new PageIndex.Copy(file.index(), entry));
        }
        files.retainCopies(copies.stream().map(PageIndex.Copy::entry).collect(Collectors.toSet()));
        return new PageIndex(
                List.copyOf(early.pids()),
                memories,
                copies,
                files.describe(),
                early.carried().stream().map(EarlyFamily.Carried::pid).toList());
    }

    /** Waits until the page file with a number is on the disk. Returns the files for the label. */
    public List<StoredJob.PageFile> finish(SealedWriter writer, long number) {
        return files.finish(() -> new StoredJob.PageFile(number, writer.finish()));
    }

    /** Follows the commit. Ends the tracking if it costs more than it saves. */
    public void rest() {
        if (!planner.keepsTracking()) {
            memory.stopTracking();
            files.retainPages(Map.of());
        }
    }

    @Override
    public void close() {
        memory.close();
    }
}
