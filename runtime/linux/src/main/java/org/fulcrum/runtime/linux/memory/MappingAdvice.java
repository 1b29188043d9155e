package org.fulcrum.runtime.linux.memory;

import java.util.List;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.trace.Injection.Step;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.platform.VmaFlag;

/** Restores the settings that a program has given to a mapping with madvise(2). Thread-safe. */
final class MappingAdvice {
    private MappingAdvice() {}

    /**
     * Returns the steps that apply the settings of a mapping. The steps may fail, because some kernels do not know
     * every setting.
     *
     * @param currentFlags bits of the {@link VmaFlag}s that the mapping has now; 0 for a new mapping
     */
    static List<Step> steps(Vma v, int currentFlags) {
        return VmaFlag.advice(currentFlags, v.flags()).stream()
                .map(advice -> Step.tolerant("madvise", Nr.MADVISE, v.start(), v.length(), advice))
                .toList();
    }
}
