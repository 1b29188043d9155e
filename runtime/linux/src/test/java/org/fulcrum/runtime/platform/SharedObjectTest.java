package org.fulcrum.runtime.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which mappings show the same shared object, and that each part of an object is seen only once. */
class SharedObjectTest {
    private static Vma sharedMapping(long start, long end, long offset, long inode, String path) {
        return new Vma(start, end, Vma.READ, true, offset, "00:01", inode, path);
    }

    private static Vma memfdMapping(long start, long end, long offset) {
        return sharedMapping(start, end, offset, 7, "/memfd:jit (deleted)");
    }

    @Test
    void onlyMemfdsAndMemoryMappedTwiceAreObjects() {
        Vma mappedOnce = sharedMapping(0x1000, 0x2000, 0, 1, "/dev/zero (deleted)");
        Vma first = sharedMapping(0x3000, 0x4000, 0, 2, "/dev/zero (deleted)");
        Vma second = sharedMapping(0x5000, 0x8000, 0x1000, 2, "/dev/zero (deleted)");
        Vma memfd = memfdMapping(0x9000, 0xa000, 0x4000);
        Vma privateMemory = new Vma(0xb000, 0xc000, Vma.READ, false, 0, "00:00", 0, "");
        List<SharedObject> objects = SharedObject.of(List.of(mappedOnce, first, second, memfd, privateMemory));
        assertEquals(
                List.of(new SharedObject("shared", List.of(first, second)), new SharedObject("jit", List.of(memfd))),
                objects);
        assertEquals(
                List.of(0x4000L, 0x5000L),
                objects.stream().map(SharedObject::bytes).toList());
    }

    @Test
    void eachPartOfObjectIsSeenOnce() {
        SharedObject.SeenParts seen = new SharedObject.SeenParts();
        Vma middle = memfdMapping(0x10000, 0x12000, 0x2000);
        assertEquals(List.of(middle), seen.add(middle));
        assertEquals(List.of(), seen.add(memfdMapping(0x20000, 0x21000, 0x3000)));
        assertEquals(
                List.of(memfdMapping(0x30000, 0x32000, 0), memfdMapping(0x34000, 0x36000, 0x4000)),
                seen.add(memfdMapping(0x30000, 0x36000, 0)));
        Vma other = sharedMapping(0x40000, 0x46000, 0, 8, "/memfd:jit (deleted)");
        assertEquals(List.of(other), seen.add(other));
    }
}
