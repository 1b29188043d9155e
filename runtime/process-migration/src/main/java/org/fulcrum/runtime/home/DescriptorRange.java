package org.fulcrum.runtime.home;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * The range of descriptors that a close_range(2) call names.
 *
 * @param first first descriptor, an unsigned 32-bit number
 * @param last last descriptor, inclusive; smaller than {@code first} in an invalid call, which the kernel must reject
 */
record DescriptorRange(long first, long last) {
    private static final long UNSIGNED = 0xffff_ffffL;

    /** Returns the range that a close_range(2) call names. */
    static DescriptorRange of(CallRequest call) {
        return new DescriptorRange(call.argument(0) & UNSIGNED, call.argument(1) & UNSIGNED);
    }

    /**
     * Returns the range without some descriptors, as a list of ranges in ascending order. An invalid range is returned
     * unchanged, so that the kernel can reject it.
     */
    List<DescriptorRange> without(Collection<Integer> numbers) {
        List<DescriptorRange> parts = new ArrayList<>();
        long from = first;
        for (int number : numbers.stream().sorted().toList()) {
            if (number >= from && number <= last) {
                if (number > from) {
                    parts.add(new DescriptorRange(from, number - 1));
                }
                from = number + 1L;
            }
        }
        if (from <= last || first > last) {
            parts.add(new DescriptorRange(from, last));
        }
        return parts;
    }
}
