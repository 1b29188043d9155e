package org.fulcrum.runtime.remotestart;

import java.util.List;
import java.util.stream.Stream;

/**
 * The rights with which a job starts. They come from the kernel of the starting node, because a caller could claim any.
 *
 * @param uid user id
 * @param gid group id
 * @param nice nice value
 * @param limits soft and hard value of the limits 0 to 15 of getrlimit(2); -1 means unlimited
 * @param groups supplementary groups
 */
public record JobOwner(int uid, int gid, int nice, List<Long> limits, List<Integer> groups) {
    /** Number of values in {@link #limits}. */
    public static final int LIMIT_VALUES = 32;

    /** Copies the lists, and checks the number of limits. */
    public JobOwner {
        limits = List.copyOf(limits);
        groups = List.copyOf(groups);
        if (limits.size() != LIMIT_VALUES) {
            throw new IllegalArgumentException(limits.size() + " limits instead of " + LIMIT_VALUES);
        }
    }

    /** Returns the words for {@code fulcrum-job} (native-btl/job/owner.h). */
    public List<String> words() {
        return Stream.of(List.of(uid, gid, nice), limits, groups)
                .flatMap(List::stream)
                .map(String::valueOf)
                .toList();
    }
}
