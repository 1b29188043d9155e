package org.fulcrum.runtime.node.requests;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.move.rules.WithheldCpuVariable;

/**
 * Builds the variable that keeps NumPy from using certain processor features. NumPy warns of each name that it does not
 * know, and old versions also of features that the processor lacks. So the variable depends on the version of NumPy.
 */
final class NumPyVariable {
    private static final String DISABLE = "NPY_DISABLE_CPU_FEATURES";
    private static final String ENABLE = WithheldCpuVariable.NUMPY_ENABLE;
    private static final int FIRST_VERSION_WITH_ENABLE = 125;
    private static final int FIRST_VERSION_WITH_LEVELS = 204;

    /** A list without names. NumPy then uses only its baseline, and versions before 1.25 ignore the variable. */
    private static final String NO_NAMES = ",";

    /** Each line has a name of NumPy, and the features that it needs in addition to those of the lines above. */
    private static final String FEATURE_NAMES = """
            SSSE3 ssse3
            SSE41 sse4_1
            POPCNT popcnt
            SSE42 sse4_2
            AVX avx xsave
            F16C f16c
            FMA3 fma
            AVX2 avx2
            AVX512F avx512f
            AVX512CD avx512cd
            AVX512_SKX avx512vl avx512bw avx512dq
            AVX512_CLX avx512_vnni
            AVX512_CNL avx512ifma avx512vbmi
            AVX512_ICL avx512_vbmi2 avx512_bitalg avx512_vpopcntdq
            """;

    private NumPyVariable() {}

    /**
     * Returns the variable with its value. Returns nothing if NumPy may use all features, or if the user has set one of
     * the two variables: NumPy fails if both are set.
     *
     * @param version 100 * major + minor; 0 if the version is unknown
     */
    static Map<String, String> of(Map<String, String> present, CpuFeatures node, CpuFeatures withheld, int version) {
        CpuFeatures usable = node.without(withheld);
        if (withheld.all().stream().noneMatch(f -> f.level() > 0 || f.word().startsWith("avx512"))
                || present.containsKey(DISABLE)
                || present.containsKey(ENABLE)) {
            return Map.of();
        }
        if (version == 0) {
            return Map.of(ENABLE, NO_NAMES);
        }
        if (version < FIRST_VERSION_WITH_ENABLE) {
            List<String> disabled = names(node);
            disabled.removeAll(names(usable));
            return Map.of(DISABLE, String.join(",", disabled));
        }
        List<String> allowed = version < FIRST_VERSION_WITH_LEVELS ? names(usable) : levels(usable);
        return Map.of(ENABLE, String.join(",", allowed) + NO_NAMES);
    }

    private static List<String> names(CpuFeatures features) {
        List<String> words = features.words();
        return new ArrayList<>(FEATURE_NAMES
                .lines()
                .map(line -> List.of(line.split(" ")))
                .takeWhile(line -> words.containsAll(line.subList(1, line.size())))
                .map(List::getFirst)
                .toList());
    }

    private static List<String> levels(CpuFeatures features) {
        return switch (features.level()) {
            case "x86-64-v4" -> List.of("X86_V3", "X86_V4");
            case "x86-64-v3" -> List.of("X86_V3");
            default -> List.of();
        };
    }
}
