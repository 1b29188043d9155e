package org.fulcrum.runtime.linux.proc;

import java.util.BitSet;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * Parses the text of the kernel's small files. Does no I/O. If the text does not contain a value, the result is empty.
 */
public final class KernelText {
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

    private KernelText() {}

    /**
     * Returns the number of a file that contains only one number; empty for other text, such as {@code max} in cgroup
     * v2.
     */
    public static OptionalLong number(String text) {
        String word = text.strip();
        return NUMBER.matcher(word).matches() ? OptionalLong.of(Long.parseLong(word)) : OptionalLong.empty();
    }

    /**
     * Returns the number after a key, as in memory.stat ({@code key value}) and /proc/meminfo ({@code Key: value kB}).
     */
    public static OptionalLong field(String text, String key) {
        return value(text, key + " ")
                .or(() -> value(text, key + "\t"))
                .map(value -> number(firstWord(value.strip())))
                .orElse(OptionalLong.empty());
    }

    /** Returns the rest of the first line that begins with a key. */
    public static Optional<String> value(String text, String key) {
        int at = text.indexOf(key);
        while (at > 0 && text.charAt(at - 1) != '\n') {
            at = text.indexOf(key, at + 1);
        }
        int end = text.indexOf('\n', at);
        return at < 0
                ? Optional.empty()
                : Optional.of(text.substring(at + key.length(), end < 0 ? text.length() : end));
    }

    private static String firstWord(String words) {
        int end = words.indexOf(' ');
        return end < 0 ? words : words.substring(0, end);
    }

    /**
     * Returns the number of processors that a {@code cpu.max} file of cgroup v2 allows ({@code QUOTA PERIOD}); empty
     * for {@code max}.
     */
    public static OptionalDouble cpuMax(String text) {
        String[] words = text.strip().split("[ \t]+", -1);
        return words.length == 2 ? quotaCpus(words[0], words[1]) : OptionalDouble.empty();
    }

    /**
     * Returns the number of processors that a quota per period allows, both in microseconds; empty if there is no
     * limit.
     */
    public static OptionalDouble quotaCpus(String quota, String period) {
        OptionalLong quotaMicros = number(quota);
        OptionalLong periodMicros = number(period);
        boolean limited = quotaMicros.isPresent()
                && periodMicros.isPresent()
                && quotaMicros.getAsLong() > 0
                && periodMicros.getAsLong() > 0;
        return limited
                ? OptionalDouble.of((double) quotaMicros.getAsLong() / periodMicros.getAsLong())
                : OptionalDouble.empty();
    }

    /** Returns the value {@code some avg10=} of a PSI file, in percent (Documentation/accounting/psi.rst). */
    public static OptionalDouble someAvg10(String text) {
        return text.lines()
                .filter(line -> line.startsWith("some "))
                .flatMap(line -> java.util.Arrays.stream(line.split(" ")))
                .filter(word -> word.matches("avg10=[0-9]{1,3}(\\.[0-9]{1,4})?"))
                .mapToDouble(word -> Double.parseDouble(word.substring("avg10=".length())))
                .findFirst();
    }

    /**
     * Returns the value {@code some … total=} of a PSI file. The value is the time in which at least one task waited,
     * in microseconds since the group was created.
     */
    public static OptionalLong someTotal(String text) {
        return text.lines()
                .filter(line -> line.startsWith("some "))
                .flatMap(line -> java.util.Arrays.stream(line.split(" ")))
                .filter(word -> word.startsWith("total="))
                .map(word -> number(word.substring("total=".length())))
                .findFirst()
                .orElse(OptionalLong.empty());
    }

    /**
     * Returns how long a thread has run and how long it has waited for a processor, in nanoseconds. The text is that of
     * {@code /proc/PID/task/TID/schedstat}, with the form {@code RUN WAIT SLICES}
     * (Documentation/scheduler/sched-stats.rst).
     */
    public static Optional<ThreadTimes.Times> schedstat(String text) {
        String[] words = text.strip().split(" ", -1);
        OptionalLong ran = number(words[0]);
        OptionalLong waited = words.length == 3 ? number(words[1]) : OptionalLong.empty();
        return ran.isPresent() && waited.isPresent()
                ? Optional.of(new ThreadTimes.Times(ran.getAsLong(), waited.getAsLong()))
                : Optional.empty();
    }

    /** Returns the number of processors in a list such as {@code 0-3,8}, the value of {@code Cpus_allowed_list}. */
    public static OptionalLong listLength(String list) {
        long count = 0;
        for (String range : list.strip().split(",", -1)) {
            String[] ends = range.split("-", -1);
            OptionalLong first = number(ends[0]);
            OptionalLong last = number(ends[ends.length - 1]);
            if (ends.length > 2 || first.isEmpty() || last.isEmpty() || last.getAsLong() < first.getAsLong()) {
                return OptionalLong.empty();
            }
            count += last.getAsLong() - first.getAsLong() + 1;
        }
        return OptionalLong.of(count);
    }

    /**
     * Returns the milliseconds since boot from the text of {@code /proc/uptime}, {@code UP IDLE} in seconds; 0 if the
     * text is invalid.
     */
    public static long uptimeMillis(String text) {
        String word = text.split(" ", 2)[0];
        return word.matches("[0-9]{1,12}\\.[0-9]{1,9}") ? (long) (Double.parseDouble(word) * 1000) : 0;
    }

    /** Returns the value of a key in bytes. The kernel gives the value in kB. */
    public static OptionalLong sizeBytes(String text, String key) {
        OptionalLong amount = field(text, key);
        return amount.isPresent() ? OptionalLong.of(amount.getAsLong() * 1024) : amount;
    }

    /** Reads a list of CPUs or NUMA nodes, such as {@code 0-3,8}. */
    public static BitSet numbers(String list) {
        BitSet all = new BitSet();
        for (String range : list.strip().split(",", -1)) {
            String[] ends = range.split("-", -1);
            if (!range.isEmpty()) {
                all.set(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]) + 1);
            }
        }
        return all;
    }
}
