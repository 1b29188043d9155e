package org.fulcrum.runtime.abi;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * A set of processor features. For example, the features of one node, or the features that all nodes have in common.
 *
 * @param all the features
 */
public record CpuFeatures(Set<CpuFeature> all) {
    /** No features: the basic x86-64 that every processor supports. */
    public static final CpuFeatures NONE = new CpuFeatures(Set.of());

    private static final List<CpuFeature> ORDER = List.of(CpuFeature.values());
    private static final int HIGHEST_LEVEL = 4;

    /** Copies the set. */
    public CpuFeatures {
        all = all.isEmpty() ? Set.of() : Collections.unmodifiableSet(EnumSet.copyOf(all));
    }

    /** Returns the features for words of /proc/cpuinfo. Words without a {@link CpuFeature} are ignored. */
    public static CpuFeatures of(Collection<String> words) {
        EnumSet<CpuFeature> known = EnumSet.noneOf(CpuFeature.class);
        words.forEach(w -> CpuFeature.of(w).ifPresent(known::add));
        return new CpuFeatures(known);
    }

    /** Creates a set from the numbers that {@link #bits} returns. Bits that this build does not know are ignored. */
    public static CpuFeatures ofBits(List<Long> bits) {
        EnumSet<CpuFeature> known = EnumSet.noneOf(CpuFeature.class);
        BitSet.valueOf(bits.stream().mapToLong(Long::longValue).toArray()).stream()
                .filter(bit -> bit < ORDER.size())
                .forEach(bit -> known.add(ORDER.get(bit)));
        return new CpuFeatures(known);
    }

    /** Returns the set as 64-bit numbers. Feature i is bit i % 64 of the number with index i / 64. */
    @SuppressWarnings("EnumOrdinal") // the order of the features is their number in messages
    public List<Long> bits() {
        BitSet set = new BitSet();
        all.forEach(f -> set.set(f.ordinal()));
        return LongStream.of(set.toLongArray()).boxed().toList();
    }

    /** Returns the words of the features, sorted. */
    public List<String> words() {
        return all.stream().map(CpuFeature::word).sorted().toList();
    }

    /** Returns the features that are in both sets. */
    public CpuFeatures and(CpuFeatures other) {
        return combined(other, true);
    }

    /** Returns the features of this set that are not in the other set. */
    public CpuFeatures without(CpuFeatures other) {
        return combined(other, false);
    }

    /** Returns the features that are in at least one of the sets. */
    public CpuFeatures or(CpuFeatures other) {
        List<CpuFeature> both = new ArrayList<>(all);
        both.addAll(other.all);
        return new CpuFeatures(Set.copyOf(both));
    }

    private CpuFeatures combined(CpuFeatures other, boolean shared) {
        List<CpuFeature> chosen =
                all.stream().filter(f -> other.all.contains(f) == shared).toList();
        return new CpuFeatures(Set.copyOf(chosen));
    }

    /** Returns whether the set is empty. */
    public boolean isEmpty() {
        return all.isEmpty();
    }

    /**
     * Returns the highest level of the x86-64 psABI whose features are all in the set, for example {@code x86-64-v3}.
     */
    public String level() {
        int level = 1;
        while (level < HIGHEST_LEVEL && hasAllOf(level + 1)) {
            level++;
        }
        return level == 1 ? "x86-64" : "x86-64-v" + level;
    }

    private boolean hasAllOf(int level) {
        return ORDER.stream().filter(f -> f.level() == level).allMatch(all::contains);
    }
}
