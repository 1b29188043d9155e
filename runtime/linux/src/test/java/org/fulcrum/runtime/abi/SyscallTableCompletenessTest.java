package org.fulcrum.runtime.abi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the syscall table has a line for each call in the kernel's headers and in the running kernel. */
class SyscallTableCompletenessTest {
    private static final int MIN_CALLS = 300;

    /** Major and minor number of the newest kernel whose calls are all in the table. */
    private static final int[] NEWEST_KERNEL = {7, 3};

    /** The kernel leaves the numbers between these two unused on x86-64. */
    private static final int LAST_OWN_NUMBER = 336;

    private static final int FIRST_COMMON_NUMBER = 424;

    private static final Pattern DEFINE = Pattern.compile("#define __NR_(\\w+)\\s+(\\d+)");
    private static final Pattern ENTRY_POINT = Pattern.compile("\\S+ \\S __x64_sys_(\\w+)");

    /** Names of calls whose entry points have other names in the kernel's source (syscall_64.tbl). */
    private static final Map<String, String> RENAMED = Map.of(
            "newstat", "stat",
            "newfstat", "fstat",
            "newlstat", "lstat",
            "newuname", "uname",
            "umount", "umount2",
            "sendfile64", "sendfile");

    /** Entry points that are not in the table of x86-64: for 32-bit programs, older calls and other processors. */
    private static final Pattern OF_OTHER_TABLES = Pattern.compile(
            "\\w+16|\\w+_time32|(stime|time|utime|timer_[gs]ettime|timerfd_[gs]ettime|clock_\\w+|adjtimex)32"
                    + "|ia32_\\w+|old\\w+|s390_\\w+|spu_\\w+|pciconfig_\\w+");

    private static final Set<String> ALSO_OF_OTHER_TABLES = Set.of(
            "fadvise64_64",
            "fstatfs64",
            "statfs64",
            "gethostname",
            "ipc",
            "llseek",
            "mmap_pgoff",
            "ni_syscall",
            "nice",
            "recv",
            "rtas",
            "send",
            "sgetmask",
            "ssetmask",
            "signal",
            "sigpending",
            "sigprocmask",
            "sigsuspend",
            "socketcall",
            "stime",
            "subpage_prot",
            "sync_file_range2",
            "vm86",
            "vm86old",
            "waitpid");

    private static Map<String, Integer> callsInTable() {
        return SyscallTable.builtIn().rules().stream()
                .collect(Collectors.toMap(SyscallRule::name, SyscallRule::nr, (a, b) -> a, TreeMap::new));
    }

    private static Set<String> missing(Collection<String> names) {
        Set<String> missing = new TreeSet<>(names);
        missing.removeAll(callsInTable().keySet());
        return missing;
    }

    private static Map<String, Integer> callsInHeader() throws IOException {
        Path header = Stream.of("/usr/include/x86_64-linux-gnu/asm/unistd_64.h", "/usr/include/asm/unistd_64.h")
                .map(Path::of)
                .filter(Files::exists)
                .findFirst()
                .orElseThrow(() -> new AssertionError("no kernel headers found; install Debian's linux-libc-dev"));
        Map<String, Integer> calls = new TreeMap<>();
        for (String line : Files.readAllLines(header)) {
            Matcher m = DEFINE.matcher(line);
            if (m.matches()) {
                calls.put(m.group(1), Integer.parseInt(m.group(2)));
            }
        }
        return calls;
    }

    @Test
    void callsOfKernelHeadersAreInTable() throws IOException {
        Map<String, Integer> calls = callsInHeader();
        assertTrue(calls.size() > MIN_CALLS, () -> "only " + calls.size() + " calls were found");
        assertEquals(Set.of(), missing(calls.keySet()), "calls without a line in syscalls.table");
        Map<String, Integer> table = callsInTable();
        calls.forEach((name, nr) -> assertEquals(nr, table.get(name), name));
    }

    @Test
    void callsOfRunningKernelAreInTable() throws IOException {
        Path symbols = Path.of("/proc/kallsyms");
        assertTrue(Files.isReadable(symbols), "the kernel's symbols are not readable: " + symbols);
        Set<String> calls = new TreeSet<>();
        try (Stream<String> lines = Files.lines(symbols)) {
            lines.map(ENTRY_POINT::matcher)
                    .filter(Matcher::matches)
                    .map(m -> m.group(1))
                    .forEach(calls::add);
        }
        calls.removeIf(n -> OF_OTHER_TABLES.matcher(n).matches() || ALSO_OF_OTHER_TABLES.contains(n));
        assertTrue(calls.size() > MIN_CALLS, () -> "only " + calls.size() + " calls were found");
        List<String> names = calls.stream().map(n -> RENAMED.getOrDefault(n, n)).toList();
        if (isKernelNewerThanTable()) {
            System.out.println("calls of this newer kernel that bring a program home: " + missing(names));
        } else {
            assertEquals(Set.of(), missing(names), "calls without a line in syscalls.table");
        }
    }

    private static boolean isKernelNewerThanTable() {
        int[] running = Arrays.stream(System.getProperty("os.version").split("\\D+"))
                .limit(2)
                .mapToInt(Integer::parseInt)
                .toArray();
        return Arrays.compare(running, NEWEST_KERNEL) > 0;
    }

    /** Without gaps, each call that the table lacks has a higher number, on any kernel. */
    @Test
    void tableHasNoGapsAndNewerCallsBringTheProgramHome() {
        List<Integer> numbers = callsInTable().values().stream().sorted().toList();
        assertEquals(
                IntStream.concat(
                                IntStream.rangeClosed(0, LAST_OWN_NUMBER),
                                IntStream.rangeClosed(FIRST_COMMON_NUMBER, numbers.getLast()))
                        .boxed()
                        .toList(),
                numbers);
        assertEquals(
                SyscallRule.Kind.HOME,
                SyscallTable.builtIn().rule(numbers.getLast() + 1).kind());
    }

    @Test
    void callWithoutLineIsReportedAsMissing() {
        assertEquals(Set.of("brand_new"), missing(List.of("read", "brand_new", "mq_open")));
    }
}
