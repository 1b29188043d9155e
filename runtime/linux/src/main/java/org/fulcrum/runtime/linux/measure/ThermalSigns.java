package org.fulcrum.runtime.linux.measure;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.fulcrum.runtime.linux.proc.KernelText;
import org.fulcrum.runtime.linux.sys.KernelFiles;

/**
 * Reads signs of overheated processors below {@code /sys/devices/system/cpu}. Intel's machine check driver counts
 * slowdowns ({@code thermal_throttle}), and cpufreq reports the frequency. Virtual machines have neither. Not
 * thread-safe.
 */
public final class ThermalSigns {
    /** Max number of processors that are checked. A few are enough, because processors share their cooling. */
    static final int MAX_PROCESSORS = 16;

    private final List<Path> processors = new ArrayList<>();
    private long previousSlowdowns;

    /** Finds the processors that report slowdowns or their frequency, below the directory {@code cpus}. */
    public ThermalSigns(Path cpus) {
        try (DirectoryStream<Path> directories = Files.newDirectoryStream(cpus, "cpu[0-9]*")) {
            for (Path directory : directories) {
                boolean reports = Files.exists(directory.resolve("thermal_throttle"))
                        || Files.exists(directory.resolve("cpufreq"));
                if (reports && processors.size() < MAX_PROCESSORS) {
                    processors.add(directory);
                }
            }
        } catch (IOException | DirectoryIteratorException unreadable) {
            processors.clear(); // no signs are available
        }
        previousSlowdowns = slowdowns();
    }

    /** Returns whether heat has slowed a processor down since the previous call. */
    public boolean throttled() {
        long before = previousSlowdowns;
        previousSlowdowns = slowdowns();
        return previousSlowdowns > before;
    }

    /** Returns the highest current frequency of the processors, in MHz. 0 if it is unknown. */
    public long megahertz() {
        return highest("cpufreq/scaling_cur_freq");
    }

    /** Returns the max frequency that the processors support, in MHz. 0 if it is unknown. */
    public long maxMegahertz() {
        return highest("cpufreq/cpuinfo_max_freq");
    }

    private long slowdowns() {
        long count = 0;
        for (Path processor : processors) {
            count += number(processor.resolve("thermal_throttle/core_throttle_count"))
                    .orElse(0);
            count += number(processor.resolve("thermal_throttle/package_throttle_count"))
                    .orElse(0);
        }
        return count;
    }

    private long highest(String file) {
        long max = 0;
        for (Path processor : processors) {
            max = Math.max(max, number(processor.resolve(file)).orElse(0));
        }
        return max / 1000;
    }

    private static OptionalLong number(Path file) {
        return KernelText.number(KernelFiles.read(file));
    }
}
