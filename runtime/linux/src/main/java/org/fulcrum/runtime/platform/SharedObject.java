package org.fulcrum.runtime.platform;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * An object of shared memory that a process has mapped, perhaps several times. Data that is written through one mapping
 * appears in the others.
 *
 * @param name name for memfd_create(2)
 * @param mappings mappings of the object, sorted by address
 */
public record SharedObject(String name, List<Vma> mappings) {
    private static final String MEMFD = "/memfd:";
    private static final String DELETED = " (deleted)";
    private static final String UNNAMED = "shared";

    /** Copies the list. */
    public SharedObject {
        mappings = List.copyOf(mappings);
    }

    /**
     * Returns the objects that must be created as shared objects on the target node. These are objects of
     * memfd_create(2), and objects with several mappings. Other shared memory can be mapped as anonymous memory.
     */
    public static List<SharedObject> of(List<Vma> mappings) {
        Map<String, List<Vma>> byObject = new LinkedHashMap<>();
        mappings.stream()
                .filter(v -> v.sharedMemory() && !v.javaCounters())
                .forEach(v ->
                        byObject.computeIfAbsent(key(v), k -> new ArrayList<>()).add(v));
        return byObject.values().stream()
                .filter(group -> group.size() > 1 || group.getFirst().memfd())
                .map(group -> new SharedObject(name(group.getFirst()), group))
                .toList();
    }

    /** Returns all mappings of the given objects. */
    public static Set<Vma> allMappings(List<SharedObject> objects) {
        return objects.stream().flatMap(o -> o.mappings().stream()).collect(Collectors.toSet());
    }

    /** Returns the size of the object up to the end of its last mapped part, in bytes. */
    public long bytes() {
        return mappings.stream().mapToLong(v -> v.offset() + v.length()).max().orElse(0);
    }

    private static String key(Vma v) {
        return v.device() + " " + v.inode();
    }

    private static String name(Vma v) {
        return v.memfd() ? v.path().substring(MEMFD.length()).replace(DELETED, "") : UNNAMED;
    }

    /** Records which parts of the shared objects of a process have already been seen. */
    public static final class SeenParts {
        private final Map<String, TreeMap<Long, Long>> byObject = new LinkedHashMap<>();

        /** Returns the parts of a mapping that no earlier mapping has shown, and records them. */
        public List<Vma> add(Vma v) {
            TreeMap<Long, Long> seen = byObject.computeIfAbsent(key(v), k -> new TreeMap<>());
            List<Vma> pieces = new ArrayList<>();
            long end = v.offset() + v.length();
            long at = v.offset();
            while (at < end) {
                Map.Entry<Long, Long> before = seen.floorEntry(at);
                if (before != null && before.getValue() > at) {
                    at = before.getValue();
                } else {
                    Long next = seen.higherKey(at);
                    long to = next == null ? end : Math.min(next, end);
                    pieces.add(v.slice(v.start() + at - v.offset(), v.start() + to - v.offset()));
                    seen.put(at, to);
                    at = to;
                }
            }
            return pieces;
        }
    }
}
