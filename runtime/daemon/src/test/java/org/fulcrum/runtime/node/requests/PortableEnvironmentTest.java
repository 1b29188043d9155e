package org.fulcrum.runtime.node.requests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.junit.jupiter.api.Test;

/** Environment variables that keep a program from using certain processor features. */
class PortableEnvironmentTest {
    private static final CpuFeatures NODE_FEATURES = CpuFeatures.of(List.of(
            "cx16 lahf_lm popcnt pni ssse3 sse4_1 sse4_2 avx avx2 bmi1 bmi2 f16c fma abm movbe xsave xsavec vaes"
                    .split(" ")));

    private static Map<String, String> added(Map<String, String> present, String... withheld) {
        return ProcFs.parseEnvironment(String.join(
                "\0", PortableEnvironment.variables(present, NODE_FEATURES, CpuFeatures.of(List.of(withheld)), 124)));
    }

    @Test
    void eachLibraryGetsItsOwnVariables() {
        assertEquals(
                Map.of(
                        "FULCRUM_CPU_WITHOUT", "avx2,fma",
                        "GLIBC_TUNABLES", "glibc.cpu.hwcaps=-AVX2,-FMA",
                        "OPENBLAS_CORETYPE", "Sandybridge",
                        "MKL_ENABLE_INSTRUCTIONS", "AVX",
                        "NPY_DISABLE_CPU_FEATURES", "FMA3,AVX2",
                        "OPENSSL_ia32cap", "~0x100000000000:~0x20"),
                added(Map.of(), "avx2", "fma"));
    }

    @Test
    void eachNumPyGetsOnlyNamesThatItKnows() {
        CpuFeatures avx2 = CpuFeatures.of(List.of("avx2"));
        String enable = "NPY_ENABLE_CPU_FEATURES";
        assertEquals(
                Map.of(enable, "SSSE3,SSE41,POPCNT,SSE42,AVX,F16C,FMA3,"),
                NumPyVariable.of(Map.of(), NODE_FEATURES, avx2, 126));
        CpuFeatures avx512 = CpuFeatures.of(List.of("avx512f"));
        assertEquals(Map.of(enable, "X86_V3,"), NumPyVariable.of(Map.of(), NODE_FEATURES, avx512, 204));
        assertEquals(Map.of(enable, ","), NumPyVariable.of(Map.of(), NODE_FEATURES, avx512, 0));
        assertEquals(Map.of(), NumPyVariable.of(Map.of(enable, "AVX"), NODE_FEATURES, avx512, 124));
    }

    @Test
    void valuesSetByTheUserAreKept() {
        Map<String, String> added = added(
                Map.of(
                        "GLIBC_TUNABLES", "glibc.malloc.check=1:glibc.cpu.hwcaps=-ERMS",
                        "OPENBLAS_CORETYPE", "Zen",
                        "OPENSSL_ia32cap", ":0"),
                "avx2");
        assertEquals("glibc.malloc.check=1:glibc.cpu.hwcaps=-ERMS,-AVX2", added.get("GLIBC_TUNABLES"));
        assertTrue(!added.containsKey("OPENBLAS_CORETYPE") && !added.containsKey("OPENSSL_ia32cap"), added::toString);
    }

    @Test
    void inheritedWithheldFeaturesStayWithheld() {
        assertEquals(
                "avx2,bmi2",
                added(Map.of("FULCRUM_CPU_WITHOUT", "bmi2"), "avx2").get("FULCRUM_CPU_WITHOUT"));
    }

    @Test
    void featureOutsideOfCpuLevelsSetsNoLevelVariables() {
        assertEquals(
                Map.of("FULCRUM_CPU_WITHOUT", "vaes", "OPENSSL_ia32cap", ":~0x20000000000", "GLIBC_TUNABLES", "a=b"),
                added(Map.of("GLIBC_TUNABLES", "a=b"), "vaes"));
    }

    @Test
    void noVariablesIfNothingIsWithheldOrTunablesAreUnreadable() {
        assertEquals(Map.of(), added(Map.of()));
        assertEquals(
                Map.of(),
                added(Map.of("GLIBC_TUNABLES", "a=\"b"), "avx2"),
                "a value that cannot be extended stays unchanged");
    }
}
