package org.fulcrum.runtime.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** Tests the steps that turn one set of mappings into another. */
class MappingDiffTest {
    private static Vma memory(long start, long end, int protection) {
        return new Vma(start, end, protection, false, 0, "00:00", 0, "");
    }

    private static Vma file(long start, long end, int protection, long offset, String path) {
        return new Vma(start, end, protection, false, offset, "08:01", path.hashCode() & 0xffff, path);
    }

    @Test
    void equalMappingsAreKept() {
        List<Vma> same = List.of(file(0x1000, 0x3000, 5, 0, "/a"), memory(0x4000, 0x5000, 3));
        List<MappingDiff.Step> plan = MappingDiff.plan(same, same);
        assertEquals(2, plan.size());
        plan.forEach(s -> assertEquals(MappingDiff.Action.KEEP, s.action()));
    }

    @Test
    void mappingSplitByMprotectIsKeptInPieces() {
        List<Vma> now = List.of(file(0x1000, 0x4000, 3, 0, "/a"));
        List<Vma> wanted = List.of(file(0x1000, 0x2000, 1, 0, "/a"), file(0x2000, 0x4000, 3, 0x1000, "/a"));
        List<MappingDiff.Step> plan = MappingDiff.plan(now, wanted);
        assertEquals(
                List.of(MappingDiff.Action.KEEP, MappingDiff.Action.KEEP),
                plan.stream().map(MappingDiff.Step::action).toList());
        assertEquals(1, plan.getFirst().range().protection());
        assertEquals(3, plan.getFirst().currentProtection());
    }

    /** The program could not resize memory that the kernel sees as two mappings. */
    @Test
    void memoryThatHasGrownOrSpansTwoMappingsIsMappedInOnePiece() {
        Vma wanted = memory(0x1000, 0x4000, 3);
        List<MappingDiff.Step> whole = List.of(new MappingDiff.Step(MappingDiff.Action.MAP, wanted, 0, 0));
        assertEquals(whole, MappingDiff.plan(List.of(memory(0x1000, 0x2000, 3)), List.of(wanted)));
        assertEquals(
                whole,
                MappingDiff.plan(List.of(memory(0x1000, 0x2000, 3), memory(0x2000, 0x4000, 3)), List.of(wanted)));
    }

    @Test
    void differentFileAtSameAddressGetsNewMapping() {
        List<MappingDiff.Step> plan =
                MappingDiff.plan(List.of(file(0x1000, 0x2000, 5, 0, "/a")), List.of(file(0x1000, 0x2000, 5, 0, "/b")));
        assertEquals(MappingDiff.Action.MAP, plan.getFirst().action());
        assertEquals("/b", plan.getFirst().range().path());
    }

    @Test
    void sameFileAtDifferentOffsetGetsNewMapping() {
        List<MappingDiff.Step> plan = MappingDiff.plan(
                List.of(file(0x1000, 0x2000, 5, 0, "/a")), List.of(file(0x1000, 0x2000, 5, 0x1000, "/a")));
        assertEquals(MappingDiff.Action.MAP, plan.getFirst().action());
    }

    /** Executes the steps on a model of an address space. Each page must then be as in the wanted mappings. */
    @Property
    void executedStepsProduceWantedMappings(@ForAll long seed) {
        Random random = new Random(seed);
        List<Vma> now = mappings(random);
        List<Vma> wanted = mappings(random);
        Map<Long, String> space = pages(now);
        for (MappingDiff.Step s : MappingDiff.plan(now, wanted)) {
            for (long page = s.range().start(); page < s.range().end(); page += 0x1000) {
                switch (s.action()) {
                    case UNMAP -> space.remove(page);
                    case MAP -> space.put(page, page(s.range(), page));
                    case KEEP -> {
                        Vma kept = s.range();
                        Vma current = new Vma(
                                kept.start(),
                                kept.end(),
                                s.currentProtection(),
                                kept.shared(),
                                kept.offset(),
                                kept.device(),
                                kept.inode(),
                                kept.path());
                        assertEquals(
                                page(current, page),
                                space.get(page),
                                "the steps keep a page that is not there, seed " + seed);
                        space.put(page, page(kept, page));
                    }
                }
            }
        }
        assertEquals(pages(wanted), space, "seed " + seed);
    }

    private static List<Vma> mappings(Random random) {
        List<Vma> mappings = new ArrayList<>();
        long at = 0x1000L * random.nextInt(4);
        while (at < 0x20000) {
            long end = at + 0x1000L * (1 + random.nextInt(5));
            int protection = 1 + random.nextInt(3);
            mappings.add(
                    random.nextBoolean()
                            ? memory(at, end, protection)
                            : file(at, end, protection, at - at % 0x8000, random.nextBoolean() ? "/a" : "/b"));
            at = end + 0x1000L * random.nextInt(3);
        }
        return mappings;
    }

    private static Map<Long, String> pages(List<Vma> mappings) {
        TreeMap<Long, String> pages = new TreeMap<>();
        for (Vma v : mappings) {
            for (long page = v.start(); page < v.end(); page += 0x1000) {
                pages.put(page, page(v, page));
            }
        }
        return pages;
    }

    private static String page(Vma v, long page) {
        return v.path() + (v.fileBacked() ? v.offset() + page - v.start() : 0) + " " + v.protection();
    }
}
