package org.fulcrum.runtime.move.rules;

import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.linux.proc.ProcFs;

/**
 * Environment variable that lists the processor features a program is kept from using. Other variables, such as
 * GLIBC_TUNABLES, keep the program from using them. All these variables are set together, so children and newly
 * executed programs inherit all of them or none. A program that overwrites its environment counts as unrestricted.
 */
public final class WithheldCpuVariable {
    /** Name of the environment variable. */
    public static final String NAME = "FULCRUM_CPU_WITHOUT";

    /** The variable that lists the features that NumPy may use. Versions before 1.25 ignore it. */
    public static final String NUMPY_ENABLE = "NPY_ENABLE_CPU_FEATURES";

    private static final Pattern NUMPY_1 = Pattern.compile("(/.*/numpy/)core/_multiarray_umath");

    /** A user who has given this option to Java has chosen its processor features. */
    private static final String JAVA_OPTION = "-XX:UseAVX=";

    private WithheldCpuVariable() {}

    /** Returns the variable's value: feature names as in /proc/cpuinfo, separated by commas. */
    public static String format(CpuFeatures withheld) {
        return String.join(",", withheld.words());
    }

    /** Returns the features that a value of the variable lists. */
    public static CpuFeatures parse(String text) {
        return CpuFeatures.of(List.of(text.split(",", -1)));
    }

    /** Returns the features that a process at home is kept from using. */
    public static CpuFeatures read(int pid) {
        Map<String, String> environment = ProcFs.environment(pid);
        String withheld = environment.get(NAME);
        if (withheld == null) {
            return CpuFeatures.NONE;
        }
        String maps = ProcFs.text(pid, "maps").orElse("");
        return isUnrestrictedJava(pid, maps, environment) || hasUnrestrictedNumPy(pid, maps, environment)
                ? CpuFeatures.NONE
                : parse(withheld);
    }

    /**
     * Returns whether the process has loaded a NumPy before 1.25 that was given only the variable of later versions.
     * The file dtypes.py is new in 1.25.
     */
    private static boolean hasUnrestrictedNumPy(int pid, String maps, Map<String, String> environment) {
        return environment.containsKey(NUMPY_ENABLE)
                && maps.lines()
                        .filter(line -> line.contains("_multiarray_umath"))
                        .map(NUMPY_1::matcher)
                        .filter(Matcher::find)
                        .anyMatch(numPy ->
                                Files.notExists(ProcFs.file("/proc/" + pid + "/root" + numPy.group(1) + "dtypes.py")));
    }

    /** Java ignores the variables, and compiles code for all features of its processor unless options prevent this. */
    private static boolean isUnrestrictedJava(int pid, String maps, Map<String, String> environment) {
        // Java's launchers have libjli.so from their start, and load libjvm.so later.
        return (maps.contains("/libjli.so") || maps.contains("/libjvm.so"))
                && !ProcFs.text(pid, "cmdline").orElse("").contains(JAVA_OPTION)
                && environment.values().stream().noneMatch(value -> value.contains(JAVA_OPTION));
    }
}
