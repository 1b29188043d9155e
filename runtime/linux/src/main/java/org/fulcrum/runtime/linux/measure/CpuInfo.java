package org.fulcrum.runtime.linux.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.fulcrum.runtime.abi.CpuFeatures;

/** Properties of this machine's processors, as the kernel reports them. Thread-safe. */
public final class CpuInfo {
    private static final Path FILE = Path.of("/proc/cpuinfo");

    private static final Set<String> IDENTITY = Set.of("model name", "cpu family", "model", "stepping");

    private CpuInfo() {}

    /**
     * Returns name, family, model and stepping of the first processor. The text is different for a different type of
     * processor.
     *
     * @throws IOException if /proc/cpuinfo cannot be read
     */
    public static String identity() throws IOException {
        return Files.readAllLines(FILE).stream()
                .takeWhile(l -> !l.isBlank())
                .filter(l -> IDENTITY.contains(l.split(":", 2)[0].strip()))
                .map(l -> l.split(":", 2)[1].strip())
                .collect(Collectors.joining(" "));
    }

    /**
     * Returns the features of the first processor; all processors have the same. Instruction sets that this kernel does
     * not know are missing.
     *
     * @throws IOException if /proc/cpuinfo cannot be read
     */
    public static CpuFeatures features() throws IOException {
        return Files.readAllLines(FILE).stream()
                .filter(l -> l.startsWith("flags"))
                .findFirst()
                .map(l -> CpuFeatures.of(
                        List.of(l.substring(l.indexOf(':') + 1).strip().split(" +"))))
                .orElse(CpuFeatures.NONE);
    }
}
