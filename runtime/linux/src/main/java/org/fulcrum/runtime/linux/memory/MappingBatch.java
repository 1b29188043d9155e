package org.fulcrum.runtime.linux.memory;

import static org.fulcrum.runtime.abi.MapFlags.MAP_ANONYMOUS;
import static org.fulcrum.runtime.abi.MapFlags.MAP_FIXED;
import static org.fulcrum.runtime.abi.MapFlags.MAP_GROWSDOWN;
import static org.fulcrum.runtime.abi.MapFlags.MAP_NORESERVE;
import static org.fulcrum.runtime.abi.MapFlags.MAP_PRIVATE;
import static org.fulcrum.runtime.abi.MapFlags.MAP_SHARED;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY_CLOEXEC;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDWR_CLOEXEC_NOFOLLOW;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.linux.files.BodyFiles;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.trace.Injection;
import org.fulcrum.runtime.linux.trace.Injection.Step;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.linux.trace.TraceeDescriptors;
import org.fulcrum.runtime.platform.MappingDiff;
import org.fulcrum.runtime.platform.Vma;

/** Carries out a plan of {@link MappingDiff} in a stopped process, with few stops. Confined to the tracer thread. */
final class MappingBatch {
    private static final int STEPS_PER_BATCH = 2000;

    /** Max number of descriptors that wait in a socket. With about 270, the sender would block. */
    private static final int FILES_PER_BATCH = 64;

    private final TracedProcess process;
    private final Optional<FileSupply> supply;
    private final FileViews views;
    private final List<Step> steps = new ArrayList<>();
    private final Map<Integer, Vma> checks = new HashMap<>();
    private int sentFiles;

    /** The files of a new body, and the sockets over which the body receives them. */
    private record FileSupply(BodyFiles files, TraceeDescriptors.Pair channel) {}

    private MappingBatch(TracedProcess process, Optional<FileSupply> supply, FileViews views) {
        this.process = process;
        this.supply = supply;
        this.views = views;
    }

    /** Removes the mappings that a plan does not want. */
    static void unmap(TracedProcess process, List<MappingDiff.Step> plan) {
        process.batch(
                process.leader(),
                plan.stream()
                        .filter(s -> s.action() == MappingDiff.Action.UNMAP)
                        .map(s -> Step.of(
                                "munmap",
                                Nr.MUNMAP,
                                s.range().start(),
                                s.range().length()))
                        .toList());
    }

    /**
     * Creates the new mappings of a plan, and adapts those that stay.
     *
     * @param bodyFiles the files of a new body; empty for a process at home
     */
    static void map(
            TracedProcess process, List<MappingDiff.Step> plan, Optional<BodyFiles> bodyFiles, FileViews views) {
        Optional<FileSupply> supply = bodyFiles
                .filter(files ->
                        plan.stream().anyMatch(s -> s.action() == MappingDiff.Action.MAP && needsFile(s.range())))
                .map(files -> new FileSupply(files, process.descriptors().channel()));
        try {
            new MappingBatch(process, supply, views).run(plan);
        } finally {
            supply.ifPresent(s -> Descriptors.close(s.channel().runtimeFd()));
        }
        supply.ifPresent(s -> process.descriptors().close(s.channel().processFd()));
    }

    private static boolean needsFile(Vma v) {
        return v.mailbox() || v.fileBacked();
    }

    private void run(List<MappingDiff.Step> plan) {
        for (MappingDiff.Step s : plan) {
            switch (s.action()) {
                case UNMAP -> {}
                case KEEP -> keep(s);
                case MAP -> map(s.range());
            }
        }
        flush();
    }

    private void keep(MappingDiff.Step s) {
        int protection = s.range().protection();
        if (s.currentProtection() != protection) {
            steps.add(Step.of(
                    "mprotect", Nr.MPROTECT, s.range().start(), s.range().length(), protection));
        }
        steps.addAll(MappingAdvice.steps(s.range(), s.currentFlags()));
        flushIfFull();
    }

    private void map(Vma v) {
        int protection = v.protection();
        if (supply.isPresent() && needsFile(v)) {
            mapReceivedFile(v, supply.get());
        } else if (v.mailbox()) {
            flush();
            mapOpenedFile(v, O_RDWR_CLOEXEC_NOFOLLOW, MAP_SHARED | MAP_NORESERVE);
        } else if (v.fileBacked()) {
            flush();
            if (!views.map(v)) {
                mapOpenedFile(v, O_RDONLY_CLOEXEC, v.shared() ? MAP_SHARED : MAP_PRIVATE);
            }
        } else {
            int flags = (v.shared() ? MAP_SHARED : MAP_PRIVATE) | MAP_ANONYMOUS | MAP_FIXED | MAP_NORESERVE;
            if (v.stack()) {
                flags |= MAP_GROWSDOWN;
            }
            checks.put(steps.size(), v);
            steps.add(Step.of("mapping memory", Nr.MMAP, v.start(), v.length(), protection, flags, -1, 0));
        }
        steps.addAll(MappingAdvice.steps(v, 0)); // before the pages arrive, so that they get the requested size
        flushIfFull();
    }

    /** Maps a file in a new vessel. Its only descriptor is the channel with number 1, so the file gets number 0. */
    private void mapReceivedFile(Vma v, FileSupply from) {
        from.files().send(v.filePath(), from.channel().runtimeFd());
        sentFiles++;
        steps.add(Step.of("receiving " + v.path(), Nr.RECVMSG, from.channel().processFd(), messageAddress(), 0));
        int flags = (v.shared() ? MAP_SHARED : MAP_PRIVATE) | MAP_FIXED | (v.mailbox() ? MAP_NORESERVE : 0);
        checks.put(steps.size(), v);
        steps.add(Step.of("mapping " + v.path(), Nr.MMAP, v.start(), v.length(), v.protection(), flags, 0, v.offset()));
        steps.add(Step.of("close", Nr.CLOSE, 0));
    }

    /**
     * Maps a file in a process that has open descriptors. The file's descriptor is known only after opening it, so this
     * takes one step after the other.
     */
    private void mapOpenedFile(Vma v, int openFlags, int mapFlags) {
        Injection.Payload name = process.injection().new Payload();
        long at = name.add((v.filePath() + "\0").getBytes(StandardCharsets.ISO_8859_1));
        name.write();
        int leader = process.leader();
        long fd = process.callOrThrow(leader, "opening " + v.path(), Nr.OPENAT, -100, at, openFlags, 0);
        long mapped = process.callOrThrow(
                leader,
                "mapping " + v.path(),
                Nr.MMAP,
                v.start(),
                v.length(),
                v.protection(),
                mapFlags | MAP_FIXED,
                fd,
                v.offset());
        if (mapped != v.start()) {
            throw new IllegalStateException("mapping " + v + ": the kernel used address 0x" + Long.toHexString(mapped));
        }
        process.callOrThrow(leader, "close", Nr.CLOSE, fd);
    }

    private long messageAddress() {
        return process.injection().scratch() + ParasiteLayout.PAYLOAD_AREA;
    }

    private void flushIfFull() {
        if (steps.size() >= STEPS_PER_BATCH || sentFiles >= FILES_PER_BATCH) {
            flush();
        }
    }

    private void flush() {
        if (sentFiles > 0) {
            process.memory().write(process.pid(), messageAddress(), Descriptors.message(messageAddress(), -1));
        }
        long[] results = process.batch(process.leader(), steps);
        checks.forEach((i, v) -> {
            if (results[i] != v.start()) {
                throw new IllegalStateException(
                        "mapping " + v + ": the kernel used address 0x" + Long.toHexString(results[i]));
            }
        });
        steps.clear();
        checks.clear();
        sentFiles = 0;
    }
}
