package org.fulcrum.runtime.job.copy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.fulcrum.runtime.job.examination.MemoryNeed;
import org.fulcrum.runtime.job.family.FamilyPlan;
import org.fulcrum.runtime.job.image.Content;
import org.fulcrum.runtime.job.image.Entries;
import org.fulcrum.runtime.job.image.ImageWriter;
import org.fulcrum.runtime.job.image.JobImage;
import org.fulcrum.runtime.job.image.ProcessMemory;
import org.fulcrum.runtime.linux.pages.PageFrames;
import org.fulcrum.runtime.platform.AreaPages;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.MemoryArea;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.PageRuns;

/**
 * Keeps the pages shared that a frozen process has in common with its forked descendants. The new home gives these
 * pages to the process before it has children. Each of them then keeps its part, as after a copy in rounds.
 *
 * @param sources the pages that must be written, by the pid on this node from which they are read
 * @param processes the captured processes without the common pages, by their pids in the job
 */
record ForkedPages(JobImage.Fork fork, Map<Integer, PageRuns> sources, Map<Integer, CapturedProcess> processes) {
    /** A captured process with its pid in the job, and its pid on this node. */
    record Relative(int pid, int localPid, CapturedProcess captured) {
        PageRuns allPages() {
            return captured.pageRuns().plus(captured.kept().pages());
        }

        /** Returns the areas of the process that can take over pages from some earlier areas. */
        List<MemoryArea> areas(List<MemoryArea> earlier) {
            return MemoryArea.of(
                    captured.image().mappings(), captured.image().settings().hugePages(), earlier);
        }

        /** Each execve(2) writes a new auxiliary vector, and a fork copies it. */
        boolean runsProgramOf(Relative other) {
            return Arrays.equals(
                    captured.image().auxiliaryVector(), other.captured.image().auxiliaryVector());
        }
    }

    /**
     * Finds the groups of processes with common pages.
     *
     * @param births in the order in which the new home creates the processes
     * @param early the processes that exist there already, and so can inherit nothing
     */
    static List<ForkedPages> of(List<FamilyPlan.Birth> births, Map<Integer, Relative> living, Set<Integer> early) {
        List<List<Relative>> groups = new ArrayList<>();
        Map<Integer, List<Relative>> groupsByPid = new HashMap<>();
        for (FamilyPlan.Birth birth : births) {
            Relative process = living.get(birth.process().pid());
            if (process != null) {
                List<Relative> group = groupsByPid.get(birth.creator());
                if (group == null || early.contains(process.pid) || !process.runsProgramOf(group.getFirst())) {
                    group = new ArrayList<>();
                    groups.add(group);
                }
                group.add(process);
                groupsByPid.put(process.pid, group);
            }
        }
        return groups.stream()
                .filter(group -> group.stream()
                                .skip(1)
                                .mapToLong(heir -> heir.captured.bytes())
                                .sum()
                        >= MemoryNeed.MIN_BYTES)
                .flatMap(group -> ofGroup(group).stream())
                .toList();
    }

    private static Optional<ForkedPages> ofGroup(List<Relative> group) {
        Relative first = group.getFirst();
        List<MemoryArea> areas = commonAreas(group);
        PageRuns ofHeirs = group.stream().skip(1).map(Relative::allPages).reduce(PageRuns.NONE, PageRuns::plus);
        CommonPages common = compare(group, ofHeirs.intersect(MemoryArea.allPages(areas)));
        PageRuns all = common.sources().stream().reduce(PageRuns.NONE, PageRuns::plus);
        if (common.users().stream().mapToLong(PageRuns::bytes).sum() - all.bytes() < MemoryNeed.MIN_BYTES / 2) {
            return Optional.empty();
        }
        PageRuns arrived = first.captured.kept().pages();
        Map<Integer, PageRuns> sources = new LinkedHashMap<>();
        Map<Integer, CapturedProcess> processes = new HashMap<>();
        for (int i = 0; i < group.size(); i++) {
            PageRuns source = common.sources().get(i);
            PageRuns used = common.users().get(i);
            sources.put(group.get(i).localPid, i == 0 ? source.minus(arrived) : source);
            processes.put(
                    group.get(i).pid, keeping(group.get(i), i == 0 ? used.plus(arrived.minus(all)) : used, areas));
        }
        List<Integer> heirs = group.stream().skip(1).map(Relative::pid).toList();
        return Optional.of(new ForkedPages(
                new JobImage.Fork(first.pid, heirs, areas, all.plus(arrived).encoded()), sources, processes));
    }

    /** Returns the areas that have arrived already, and then those of each process that overlap no earlier ones. */
    private static List<MemoryArea> commonAreas(List<Relative> group) {
        List<MemoryArea> arrived = group.getFirst().captured.kept().areas();
        NavigableMap<Long, MemoryArea> byStart = new TreeMap<>();
        arrived.forEach(area -> byStart.put(area.start(), area));
        for (Relative process : group) {
            for (MemoryArea area : MemoryArea.withPages(process.areas(arrived), process.allPages())) {
                Map.Entry<Long, MemoryArea> below = byStart.lowerEntry(area.end());
                if ((below == null || below.getValue().end() <= area.start())
                        && byStart.size() < MemoryArea.MAX_COUNT) {
                    byStart.put(area.start(), area);
                }
            }
        }
        return List.copyOf(byStart.values());
    }

    private static CommonPages compare(List<Relative> group, PageRuns addresses) {
        List<PageFrames> opened = new ArrayList<>();
        try {
            group.forEach(process -> opened.add(new PageFrames(process.localPid, CommonPages.WINDOW_PAGES)));
            return CommonPages.of(
                    opened.stream()
                            .<CommonPages.Frames>map(frames -> frames::read)
                            .toList(),
                    addresses);
        } finally {
            opened.forEach(PageFrames::close);
        }
    }

    private static CapturedProcess keeping(Relative process, PageRuns pages, List<MemoryArea> common) {
        List<MemoryArea> areas = process.areas(common).stream()
                .filter(area -> area.predecessorIn(common).isPresent())
                .toList();
        PageRuns all = process.allPages();
        AreaPages kept = AreaPages.of(areas, pages.intersect(all).intersect(MemoryArea.inheritedPages(areas, common)));
        CapturedProcess captured = process.captured;
        return new CapturedProcess(
                captured.image(), all.minus(kept.pages()), captured.wholeMappings(), captured.usage(), kept);
    }

    /** Returns the size of the pages that must be written. */
    long unsentBytes() {
        return sources.values().stream().mapToLong(PageRuns::bytes).sum();
    }

    /** Returns the size of the pages that the first process gets before its children. */
    long bytes() {
        return PageRuns.decode(fork.pages()).bytes();
    }

    /** Writes the pages as one entry. {@code progress} receives the number of further bytes. */
    void writeTo(ImageWriter writer, LongConsumer progress) throws IOException {
        NavigableMap<Long, Content> contentsByStart = new TreeMap<>();
        List<PageRun> ranges = new ArrayList<>();
        List<ProcessMemory> memories = new ArrayList<>();
        try {
            sources.forEach((pid, pages) -> {
                memories.add(new ProcessMemory(pid));
                Content content = memories.getLast().pages(pages, _ -> {});
                pages.forEach(run -> {
                    contentsByStart.put(run.start(), content);
                    ranges.add(run);
                });
            });
            writer.writeContent(
                    Entries.fork(fork.pid()), Content.of(unsentBytes(), ranges, (offset, address, length) -> {
                        progress.accept(length);
                        return Objects.requireNonNull(contentsByStart.floorEntry(offset))
                                .getValue()
                                .read(offset, address, length);
                    }));
        } finally {
            memories.forEach(ProcessMemory::close);
        }
    }
}
