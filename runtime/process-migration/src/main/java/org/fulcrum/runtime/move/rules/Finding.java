package org.fulcrum.runtime.move.rules;

import java.util.EnumSet;
import java.util.Set;
import org.fulcrum.runtime.api.Reason;

/**
 * Findings of the preflight about a program and about the target node. The table in docs/reference/reasons.md contains
 * the same list.
 */
public enum Finding {
    /** The process is in state T or t (proc_pid_stat(5)). */
    STOPPED("stopped", "the process is stopped by a signal", "resume it with `kill -CONT` or `fg`"),
    /** Another process traces the program (ptrace(2)). */
    TRACED("traced", "a debugger, `strace` or a similar program traces the process", "end the tracing"),
    /** The process is in seccomp mode 2, SECCOMP_MODE_FILTER. */
    OWN_FILTER(
            "own-filter",
            "the process has its own seccomp filter, for example in a container",
            "start the program without the filter"),
    /** The program is an ELF file of class ELFCLASS32. */
    THIRTY_TWO_BIT("32-bit", "the process runs a 32-bit program", "build the program for 64 bits"),
    /** The process writes to memory that it shares with a file or with other processes. */
    SHARED_MAPPING(
            "shared-mapping",
            "the process writes to shared memory: a shared mapping of a file, System V shared memory, or memory that"
                    + " another process can access",
            "move its whole job with `migrate --job`, or let the program communicate through files, pipes or sockets"),
    /**
     * The process maps a file for reading while the file is open for writing. On another node, the mapping would not
     * show later changes of the file.
     */
    WRITTEN_FILE(
            "written-file",
            "the process has mapped a file for reading, and the file is open for writing",
            "let the program read the file instead of mapping it, or move the process after the file is closed"),
    /** The process maps a file of hugetlbfs, or memory with MAP_HUGETLB. */
    HUGE_PAGES("huge-pages", "the process uses explicit huge pages", "use transparent huge pages, which can move"),
    /** The process has an io_uring mapped or open. */
    IO_URING(
            "io-uring",
            "the process uses io_uring",
            "if only libuv uses it, as in Node.js, move the whole job with `migrate --job`; otherwise turn it off in the program"),
    /** The process maps a file below /dev. */
    DEVICE(
            "device",
            "the process has mapped a device, for example a GPU or an InfiniBand adapter",
            "keep the process on its node"),
    /** The process has a descriptor of userfaultfd(2). */
    USERFAULTFD("userfaultfd", "the process handles its own page faults", "keep the process on its node"),
    /** The process has a POSIX timer on a clock of processor time, such as CLOCK_PROCESS_CPUTIME_ID. */
    PROCESSOR_TIMER(
            "processor-timer", "a POSIX timer of the process counts CPU time", "use a timer that counts real time"),
    /**
     * The process has more rights than its user. This finding is only a warning for orders of people within the site.
     */
    PRIVILEGED(
            "privileged",
            "the program has more rights than its user: setuid, setgid or capabilities",
            "ask an administrator, who can move the program within its site"),
    /** The process is a kernel thread, which has no program. */
    KERNEL_THREAD("kernel-thread", "the process is a kernel thread", "choose a program"),
    /** The process has ended, for example as a zombie. */
    ENDED("ended", "the process has ended", "nothing"),
    /** The process's files in /proc cannot be read. */
    UNREADABLE("unreadable", "the state of the process cannot be read", "see the reason's text and the node's log"),
    /** The process has more than 20,000 mappings. This finding is only a warning. */
    MANY_MAPPINGS(
            "many-mappings",
            "the process has more than 20,000 mappings, so the move pauses it for a longer time",
            "nothing: this is only a warning"),
    /** The process exceeds one of the {@link Limits}. */
    TOO_LARGE(
            "too-large",
            "the process has too many threads, mappings or ranges of pages, or too few free descriptors",
            "see docs/reference/limits.md"),
    /** The home node cannot serve one more process that is away. */
    HOME_FULL(
            "home-full",
            "the home node has reached its limit of programs that are away, or of descriptors",
            "bring other programs home"),
    /** The target node cannot host one more guest. */
    HOST_FULL("host-full", "the target node has reached its limit of guests, or of descriptors", "choose another node"),
    /** The target node has too little free memory. */
    NO_MEMORY("no-memory", "the target node has too little free memory", "choose another node"),
    /**
     * The target node's processor lacks features that the program may use. This finding is only a warning if the order
     * allows the mismatch.
     */
    CPU_FEATURES(
            "cpu-features",
            "the target node's CPU lacks instructions that the program may use",
            "start the program with `run --portable`, or accept the risk with `migrate --allow-cpu-mismatch`"),
    /** The target node's processor lacks features that the program is kept from using. Only a warning. */
    CPU_HELD(
            "cpu-held",
            "the target node's CPU lacks instructions that the program was started without; code that asks the"
                    + " CPU directly may still use them",
            "nothing: this is only a warning"),
    /**
     * The node's kernel lacks a feature. This finding is only a note if the node can take guests without the feature.
     */
    KERNEL(
            "kernel",
            "the target node's kernel lacks a feature that guests need",
            "run `fulcrum node --check` on that node to see which feature is missing"),
    /** An administrator has closed the target node to guests. */
    CORDONED(
            "cordoned",
            "an operator has closed the target node to guests",
            "choose another node, or open the node with `undrain`"),
    /** The target node refuses a process that another node moves automatically. */
    UNWELCOME(
            "unwelcome",
            "the target node refuses an automatic migration, because its load or memory has changed",
            "nothing: nodes try again with newer data"),
    /** The target node refuses a process of another site. */
    FOREIGN(
            "foreign",
            "the target node accepts no guests of the program's site at the moment",
            "choose another node; `fulcrum sites` shows which sites are attached"),
    /** The home node and the target node have no protocol version in common, or one lacks a required feature. */
    OTHER_RELEASE(
            "other-release",
            "the releases of the home node and the target node cannot exchange programs",
            "upgrade the older node; `fulcrum nodes` shows mixed releases"),
    /** The move would break a rule of Slurm. */
    SLURM(
            "slurm",
            "Slurm needs the target node, or the target node is outside the allocation of the process's job",
            "choose another node; see docs/administrators/slurm.md"),
    /** Nodes do not move the process automatically, because a person moved it recently. */
    HELD("held", "a person moved the process recently", "move the process yourself, or wait"),
    /** The process already runs on the node that the order names. */
    THERE_ALREADY("there-already", "the process is already on that node", "nothing");

    private static final Set<Finding> TARGET_FINDINGS = EnumSet.of(
            HOST_FULL,
            NO_MEMORY,
            CPU_FEATURES,
            CPU_HELD,
            KERNEL,
            CORDONED,
            UNWELCOME,
            FOREIGN,
            OTHER_RELEASE,
            SLURM,
            THERE_ALREADY);

    private final String code;
    private final String meaning;
    private final String remedy;

    Finding(String code, String meaning, String remedy) {
        this.code = code;
        this.meaning = meaning;
        this.remedy = remedy;
    }

    /** Returns the code of this finding, which never changes, so that programs can rely on it. */
    public String code() {
        return code;
    }

    /** Returns the meaning of this finding as a text for people. */
    String meaning() {
        return meaning;
    }

    /** Returns advice on how to solve the problem. */
    String remedy() {
        return remedy;
    }

    /** Returns true if the finding depends on the target node, so that another node may accept the process. */
    boolean dependsOnTarget() {
        return TARGET_FINDINGS.contains(this);
    }

    /** Returns this finding as a reason that forbids the move. */
    public Reason blocker(String text) {
        return Reason.blocker(code, text);
    }

    /** Returns whether a reason tells of this finding. */
    public boolean causes(Reason reason) {
        return reason.code().equals(code);
    }

    /** Returns this finding as a warning: the move is possible, but expensive or risky. */
    public Reason warning(String text) {
        return Reason.warning(code, text);
    }

    /** Returns this finding as a note, which does not affect the move. */
    Reason note(String text) {
        return Reason.note(code, text);
    }
}
