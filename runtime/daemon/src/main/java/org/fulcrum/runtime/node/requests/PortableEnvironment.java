package org.fulcrum.runtime.node.requests;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.fulcrum.runtime.abi.CpuFeature;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.move.rules.WithheldCpuVariable;

/**
 * Builds environment variables that keep a program from using certain processor features. The libraries glibc,
 * OpenBLAS, MKL, NumPy and OpenSSL read these variables when they start. There is no variable for Java, because Java
 * prints a message on standard error for each variable that it reads. Variables that the user has set are not changed,
 * except that GLIBC_TUNABLES is extended. All methods are pure functions.
 */
final class PortableEnvironment {
    private static final String TUNABLES = "GLIBC_TUNABLES";
    private static final String HWCAPS = "glibc.cpu.hwcaps=";
    private static final int WORD_BITS = 64;

    private PortableEnvironment() {}

    /**
     * Returns the variables to add to an environment.
     *
     * @param present variables that the environment already has
     * @param nodeFeatures processor features of the node
     * @param withheld features that the program must not use
     * @param numPyVersion version of the program's NumPy, as for {@link NumPyVariable#of}
     * @return the variables, each as {@code NAME=value}. Empty if no feature is withheld, or if the user's value of
     *     GLIBC_TUNABLES cannot be extended.
     */
    static List<String> variables(
            Map<String, String> present, CpuFeatures nodeFeatures, CpuFeatures withheld, int numPyVersion) {
        String tunables = present.getOrDefault(TUNABLES, "");
        if (withheld.isEmpty() || !isReadableByLauncher(tunables)) {
            return List.of();
        }
        CpuFeatures usable = nodeFeatures.without(withheld);
        Map<String, String> added = new LinkedHashMap<>();
        CpuFeatures mark = withheld.or(WithheldCpuVariable.parse(present.getOrDefault(WithheldCpuVariable.NAME, "")));
        added.put(WithheldCpuVariable.NAME, WithheldCpuVariable.format(mark));
        added.put(TUNABLES, tunables(tunables, withheld));
        if (withheld.all().stream().anyMatch(f -> f.level() > 0)) {
            added.put("OPENBLAS_CORETYPE", openBlasCore(usable));
            added.put("MKL_ENABLE_INSTRUCTIONS", mklInstructions(usable));
        }
        added.putAll(NumPyVariable.of(present, nodeFeatures, withheld, numPyVersion));
        added.put("OPENSSL_ia32cap", openSslMask(withheld));
        return added.entrySet().stream()
                .filter(e -> !e.getValue().isEmpty())
                .filter(e -> Set.of(WithheldCpuVariable.NAME, TUNABLES).contains(e.getKey())
                        || !present.containsKey(e.getKey()))
                .map(e -> e.getKey() + "=" + e.getValue())
                .toList();
    }

    /**
     * Returns whether the launcher can read a text. The launcher has no complete JSON parser, and accepts only visible
     * ASCII characters without quotes and backslashes.
     */
    private static boolean isReadableByLauncher(String text) {
        return text.chars().allMatch(c -> c > ' ' && c < 127 && c != '"' && c != '\\');
    }

    private static String tunables(String present, CpuFeatures withheld) {
        String names = withheld.all().stream()
                .sorted()
                .flatMap(f -> f.glibcName().stream())
                .map(name -> "-" + name)
                .collect(Collectors.joining(","));
        if (names.isEmpty()) {
            return present;
        }
        List<String> parts = new ArrayList<>();
        boolean extended = false;
        for (String part : present.split(":", -1)) {
            if (part.startsWith(HWCAPS)) {
                parts.add(part + (part.equals(HWCAPS) ? "" : ",") + names);
                extended = true;
            } else if (!part.isEmpty()) {
                parts.add(part);
            }
        }
        if (!extended) {
            parts.add(HWCAPS + names);
        }
        return String.join(":", parts);
    }

    /**
     * Returns the newest processor type of OpenBLAS that needs only the remaining features. The README of OpenBLAS
     * lists the types under DYNAMIC_ARCH.
     */
    private static String openBlasCore(CpuFeatures usable) {
        return switch (vectorSet(usable)) {
            case "AVX512" -> "SkylakeX";
            case "AVX2" -> "Haswell";
            case "AVX" -> "Sandybridge";
            case "SSE4_2" -> "Nehalem";
            default -> "Prescott";
        };
    }

    /**
     * Returns the highest instruction set that MKL may use. The lowest possible value is SSE4_2. See "Instruction Set
     * Specific Dispatching" in Intel's oneMKL developer guide.
     */
    private static String mklInstructions(CpuFeatures usable) {
        String vectors = vectorSet(usable);
        return vectors.equals("SSE2") ? "SSE4_2" : vectors;
    }

    private static String vectorSet(CpuFeatures usable) {
        Set<CpuFeature> all = usable.all();
        if (usable.level().equals("x86-64-v4")) {
            return "AVX512";
        }
        if (all.containsAll(Set.of(CpuFeature.AVX2, CpuFeature.FMA))) {
            return "AVX2";
        }
        return all.contains(CpuFeature.AVX) ? "AVX" : all.contains(CpuFeature.SSE4_2) ? "SSE4_2" : "SSE2";
    }

    private static String openSslMask(CpuFeatures withheld) {
        long[] masks = new long[2];
        for (CpuFeature f : withheld.all()) {
            if (f.openSslBit() >= 0) {
                masks[f.openSslBit() / WORD_BITS] |= 1L << f.openSslBit();
            }
        }
        String first = masks[0] == 0 ? "" : "~0x" + Long.toHexString(masks[0]);
        return masks[1] == 0 ? first : first + ":~0x" + Long.toHexString(masks[1]);
    }
}
