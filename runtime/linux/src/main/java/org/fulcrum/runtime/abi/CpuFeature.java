package org.fulcrum.runtime.abi;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Processor features with instructions that a program can choose to use. Their words are those of /proc/cpuinfo
 * (kernel, arch/x86/include/asm/cpufeatures.h). Features that only the kernel uses are left out ({@code smep},
 * {@code pti}, {@code arch_capabilities}). The same applies to features that only make common instructions faster
 * ({@code erms}, {@code fsrm}). The order of the constants defines their bits in messages between nodes, so add new
 * constants at the end.
 */
public enum CpuFeature {
    /** The instruction CMPXCHG16B. */
    CX16("cx16", 2, "", -1),
    /** The instructions LAHF and SAHF in 64-bit mode. */
    LAHF("lahf_lm", 2, "", -1),
    /** The instruction POPCNT. */
    POPCNT("popcnt", 2, "POPCNT", -1),
    /** SSE3 instructions. */
    SSE3("pni", 2, "", -1),
    /** SSSE3 instructions. */
    SSSE3("ssse3", 2, "SSSE3", 41),
    /** SSE4.1 instructions. */
    SSE4_1("sse4_1", 2, "SSE4_1", -1),
    /** SSE4.2 instructions. */
    SSE4_2("sse4_2", 2, "SSE4_2", -1),
    /** AVX instructions. */
    AVX("avx", 3, "AVX", 60),
    /** AVX2 instructions. */
    AVX2("avx2", 3, "AVX2", 69),
    /** Bit manipulation, first group (BMI1). */
    BMI1("bmi1", 3, "BMI1", 67),
    /** Bit manipulation, second group (BMI2). */
    BMI2("bmi2", 3, "BMI2", 72),
    /** Conversion of 16-bit floating-point numbers. */
    F16C("f16c", 3, "", -1),
    /** Fused multiply-add with three operands (FMA3). */
    FMA("fma", 3, "FMA", 44),
    /** The instruction LZCNT. */
    LZCNT("abm", 3, "LZCNT", -1),
    /** The instruction MOVBE. */
    MOVBE("movbe", 3, "MOVBE", 54),
    /** The instructions XSAVE, XRSTOR, XSETBV and XGETBV. */
    XSAVE("xsave", 3, "", -1),
    /** AVX-512 foundation. */
    AVX512F("avx512f", 4, "AVX512F", 80),
    /** AVX-512 for bytes and 16-bit words. */
    AVX512BW("avx512bw", 4, "AVX512BW", 94),
    /** AVX-512 conflict detection. */
    AVX512CD("avx512cd", 4, "AVX512CD", -1),
    /** AVX-512 for 32-bit and 64-bit words. */
    AVX512DQ("avx512dq", 4, "AVX512DQ", 81),
    /** AVX-512 for vectors of 128 and 256 bits. */
    AVX512VL("avx512vl", 4, "AVX512VL", 95),
    /** The instruction XSAVEOPT. */
    XSAVEOPT("xsaveopt", 0, "", -1),
    /** The instruction XSAVEC. */
    XSAVEC("xsavec", 0, "XSAVEC", -1),
    /** The instruction XGETBV with ECX = 1. */
    XGETBV1("xgetbv1", 0, "", -1),
    /** AES instructions. */
    AES("aes", 0, "", 57),
    /** The instruction PCLMULQDQ. */
    PCLMULQDQ("pclmulqdq", 0, "", 33),
    /** Instructions for SHA-1 and SHA-256. */
    SHA("sha_ni", 0, "", 93),
    /** AES instructions for AVX vectors. */
    VAES("vaes", 0, "", 105),
    /** The instruction VPCLMULQDQ. */
    VPCLMULQDQ("vpclmulqdq", 0, "", 106),
    /** Galois field instructions. */
    GFNI("gfni", 0, "", -1),
    /** The instruction RDRAND. */
    RDRAND("rdrand", 0, "", 62),
    /** The instruction RDSEED. */
    RDSEED("rdseed", 0, "", 82),
    /** The instructions ADCX and ADOX. */
    ADX("adx", 0, "", 83),
    /** The instruction RDTSCP. */
    RDTSCP("rdtscp", 0, "", -1),
    /** The instruction RDPID. */
    RDPID("rdpid", 0, "", -1),
    /** Instructions that read and write the FS and GS base addresses. */
    FSGSBASE("fsgsbase", 0, "", -1),
    /** AMD's SSE4a instructions. */
    SSE4A("sse4a", 0, "", -1),
    /** AMD's fused multiply-add with four operands. */
    FMA4("fma4", 0, "FMA4", -1),
    /** AMD's XOP instructions. */
    XOP("xop", 0, "", 43),
    /** AMD's trailing bit manipulation. */
    TBM("tbm", 0, "", -1),
    /** AMD's lightweight profiling. */
    LWP("lwp", 0, "", -1),
    /** AMD's extensions of MMX. */
    MMXEXT("mmxext", 0, "", -1),
    /** AMD's 3DNow! instructions. */
    AMD_3DNOW("3dnow", 0, "", -1),
    /** AMD's extensions of 3DNow!. */
    AMD_3DNOWEXT("3dnowext", 0, "", -1),
    /** The instructions PREFETCH and PREFETCHW. */
    PREFETCH("3dnowprefetch", 0, "", -1),
    /** SSE instructions with unaligned memory operands. */
    MISALIGNSSE("misalignsse", 0, "", -1),
    /** The instruction CLFLUSHOPT. */
    CLFLUSHOPT("clflushopt", 0, "", -1),
    /** The instruction CLWB. */
    CLWB("clwb", 0, "", -1),
    /** The instruction CLZERO. */
    CLZERO("clzero", 0, "", -1),
    /** The instruction CLDEMOTE. */
    CLDEMOTE("cldemote", 0, "", -1),
    /** The instruction MOVDIRI. */
    MOVDIRI("movdiri", 0, "", -1),
    /** The instruction MOVDIR64B. */
    MOVDIR64B("movdir64b", 0, "", -1),
    /** The instructions UMONITOR, UMWAIT and TPAUSE. */
    WAITPKG("waitpkg", 0, "", -1),
    /** The instruction SERIALIZE. */
    SERIALIZE("serialize", 0, "", -1),
    /** The instruction PTWRITE. */
    PTWRITE("ptwrite", 0, "", -1),
    /** The instructions MONITORX and MWAITX. */
    MWAITX("mwaitx", 0, "", -1),
    /** The instruction RDPRU. */
    RDPRU("rdpru", 0, "", -1),
    /** Restricted transactional memory (TSX). */
    RTM("rtm", 0, "RTM", -1),
    /** Hardware lock elision (TSX). */
    HLE("hle", 0, "", -1),
    /** Protection keys for user pages. */
    PKU("pku", 0, "", -1),
    /** AVX-512 multiply-add of 52-bit integers. */
    AVX512IFMA("avx512ifma", 0, "", 85),
    /** AVX-512 byte manipulation, first group. */
    AVX512VBMI("avx512vbmi", 0, "", -1),
    /** AVX-512 byte manipulation, second group. */
    AVX512_VBMI2("avx512_vbmi2", 0, "", -1),
    /** AVX-512 instructions for neural networks. */
    AVX512_VNNI("avx512_vnni", 0, "", -1),
    /** AVX-512 bit algorithms. */
    AVX512_BITALG("avx512_bitalg", 0, "", -1),
    /** The instruction VPOPCNT for 32-bit and 64-bit words. */
    AVX512_VPOPCNTDQ("avx512_vpopcntdq", 0, "", -1),
    /** AVX-512 for bfloat16 numbers. */
    AVX512_BF16("avx512_bf16", 0, "", -1),
    /** AVX-512 for 16-bit floating-point numbers. */
    AVX512_FP16("avx512_fp16", 0, "", -1),
    /** The instruction VP2INTERSECT. */
    AVX512_VP2INTERSECT("avx512_vp2intersect", 0, "", -1),
    /** AVX-512 exponential and reciprocal functions. */
    AVX512ER("avx512er", 0, "AVX512ER", -1),
    /** AVX-512 prefetch. */
    AVX512PF("avx512pf", 0, "AVX512PF", -1),
    /** AVX-512 neural network instructions with four iterations. */
    AVX512_4VNNIW("avx512_4vnniw", 0, "", -1),
    /** AVX-512 multiply-add with four iterations. */
    AVX512_4FMAPS("avx512_4fmaps", 0, "", -1),
    /** AVX instructions for neural networks. */
    AVX_VNNI("avx_vnni", 0, "", -1),
    /** AVX multiply-add of 52-bit integers. */
    AVX_IFMA("avx_ifma", 0, "", -1),
    /** AVX neural network instructions for 8-bit integers. */
    AVX_VNNI_INT8("avx_vnni_int8", 0, "", -1),
    /** AVX neural network instructions for 16-bit integers. */
    AVX_VNNI_INT16("avx_vnni_int16", 0, "", -1),
    /** AVX conversions of 16-bit floating-point numbers. */
    AVX_NE_CONVERT("avx_ne_convert", 0, "", -1),
    /** Instructions for SHA-512. */
    SHA512("sha512", 0, "", -1),
    /** Instructions for the hash function SM3. */
    SM3("sm3", 0, "", -1),
    /** Instructions for the cipher SM4. */
    SM4("sm4", 0, "", -1),
    /** AMX tile registers. */
    AMX_TILE("amx_tile", 0, "", -1),
    /** AMX for 8-bit integers. */
    AMX_INT8("amx_int8", 0, "", -1),
    /** AMX for bfloat16 numbers. */
    AMX_BF16("amx_bf16", 0, "", -1),
    /** AMX for 16-bit floating-point numbers. */
    AMX_FP16("amx_fp16", 0, "", -1),
    /** AMX for complex numbers. */
    AMX_COMPLEX("amx_complex", 0, "", -1),
    /** The instructions CMPccXADD. */
    CMPCCXADD("cmpccxadd", 0, "", -1),
    /** Remote atomic operations on integers. */
    RAO_INT("raoint", 0, "", -1),
    /** Prefetch of code. */
    PREFETCHI("prefetchi", 0, "", -1);

    private static final Map<String, CpuFeature> BY_WORD =
            Arrays.stream(values()).collect(Collectors.toMap(CpuFeature::word, Function.identity()));

    private final String word;
    private final int level;
    private final String glibcName;
    private final int openSslBit;

    CpuFeature(String word, int level, String glibcName, int openSslBit) {
        this.word = word;
        this.level = level;
        this.glibcName = glibcName;
        this.openSslBit = openSslBit;
    }

    /** Returns the word in /proc/cpuinfo. */
    public String word() {
        return word;
    }

    /** Returns the lowest level of the x86-64 psABI that requires this feature, 2 to 4. 0 if no level requires it. */
    public int level() {
        return level;
    }

    /**
     * Returns the name in {@code glibc.cpu.hwcaps} (glibc 2.33 and later, sysdeps/x86/cpu-tunables.c). Empty if there
     * is none.
     */
    public Optional<String> glibcName() {
        return glibcName.isEmpty() ? Optional.empty() : Optional.of(glibcName);
    }

    /**
     * Returns the bit in OPENSSL_ia32cap(3). Bits from 64 are in the second word. -1 if OpenSSL does not check this
     * feature.
     */
    public int openSslBit() {
        return openSslBit;
    }

    /** Returns the feature with this word in /proc/cpuinfo. Empty for words that matter only to the kernel. */
    public static Optional<CpuFeature> of(String word) {
        return Optional.ofNullable(BY_WORD.get(word));
    }
}
