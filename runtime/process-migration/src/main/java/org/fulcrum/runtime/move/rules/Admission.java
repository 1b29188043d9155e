package org.fulcrum.runtime.move.rules;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.unit.ByteSize;
import org.fulcrum.runtime.guest.AdmittedGuest;
import org.fulcrum.runtime.guest.GuestBodies;
import org.fulcrum.runtime.guest.MemoryPromises;
import org.fulcrum.runtime.linux.sys.KernelFeatures;
import org.fulcrum.runtime.platform.KernelFeature;

/** Decides on the target node whether a process may move there. Thread-safe. */
public final class Admission {
    /** Memory that must stay free on this node after a process has arrived, in bytes. */
    static final long SPARE_BYTES = GuestBodies.SPARE_BYTES;

    private final EngineSettings settings;
    private final GuestBodies guestBodies;
    private final IntSupplier port;
    private final LongSupplier availableBytes;

    private Optional<String> guestRefusal = Optional.empty();
    private Function<Reservation.Request, Optional<String>> guestCheck = request -> Optional.empty();

    /**
     * Creates the admission check of this node.
     *
     * @param availableBytes returns the memory that is available on this node now, in bytes
     */
    public Admission(EngineSettings settings, GuestBodies host, IntSupplier port, LongSupplier availableBytes) {
        this.settings = settings;
        this.guestBodies = host;
        this.port = port;
        this.availableBytes = availableBytes;
    }

    /** Closes this node to all processes for the given reason, or opens the node again if {@code reason} is empty. */
    public synchronized void setGuestRefusal(Optional<String> reason) {
        guestRefusal = reason;
        guestBodies.setOpen(reason.isEmpty());
    }

    /** Sets a further check for arriving processes. The check returns the reason for a refusal, or empty. */
    public synchronized void setGuestCheck(Function<Reservation.Request, Optional<String>> check) {
        guestCheck = check;
    }

    /** Answers the request of a home node. Reserves memory and a token if the request names a move. */
    public synchronized Reservation.Reply answer(Reservation.Request request) {
        List<Reason> reasons = new ArrayList<>();
        guestRefusal.map(Finding.CORDONED::blocker).ifPresent(reasons::add);
        Limits.ofHost(settings.nodeName(), guestBodies.count()).ifPresent(reasons::add);
        addRoomReasons("process", request.bytes(), request.cpu(), reasons);
        reasons.addAll(kernelReasons(settings.nodeName(), KernelFeatures.lacking()));
        if (reasons.stream().noneMatch(r -> r.severity() == Reason.Severity.BLOCKER)) {
            Finding finding = request.site().equals(settings.site()) ? Finding.UNWELCOME : Finding.FOREIGN;
            guestCheck.apply(request).map(finding::blocker).ifPresent(reasons::add);
        }
        boolean accepted = reasons.stream().noneMatch(r -> r.severity() == Reason.Severity.BLOCKER);
        boolean reserve = accepted && request.moveId() != 0;

        AdmittedGuest guest = new AdmittedGuest(request.process(), request.site(), request.uid(), request.bytes());
        String token = reserve ? guestBodies.expectGuest(guest, Reservation.TOKEN_LIFE_MILLIS) : "";
        return new Reservation.Reply(reasons, settings.streamAddress(), port.getAsInt(), token);
    }

    /**
     * Returns one reason for each feature that the node's kernel lacks. The reason is a blocker if the node can take no
     * guests without the feature, and a note otherwise.
     */
    public static List<Reason> kernelReasons(String node, List<KernelFeature> lacking) {
        return lacking.stream()
                .map(f -> {
                    String text = "the kernel of " + node + " lacks " + f.describe();
                    return switch (f.need()) {
                        case SOME_GUESTS, FASTER -> Finding.KERNEL.note(text);
                        case REQUIRED, ALL_GUESTS -> Finding.KERNEL.blocker(text + "; " + node + " takes no guests");
                    };
                })
                .toList();
    }

    /** Returns the findings about memory and processor for a whole job. Promises the memory unless one is a blocker. */
    public synchronized List<Reason> admitJob(
            long bytes, Reservation.Cpu cpu, Consumer<MemoryPromises.Promise> promised) {
        List<Reason> reasons = new ArrayList<>();
        addRoomReasons("job", bytes, cpu, reasons);
        if (reasons.stream().noneMatch(r -> r.severity() == Reason.Severity.BLOCKER)) {
            promised.accept(guestBodies.promises().promise(bytes));
        }
        return reasons;
    }

    private void addRoomReasons(String subject, long bytes, Reservation.Cpu cpu, List<Reason> reasons) {
        long available = guestBodies.promises().unpromised(availableBytes);
        if (bytes < 0 || bytes > available - SPARE_BYTES) {
            reasons.add(Finding.NO_MEMORY.blocker("%s has %s free, the %s needs %s, and %s must stay free"
                    .formatted(
                            settings.nodeName(),
                            ByteSize.of(Math.max(0, available)),
                            subject,
                            ByteSize.of(bytes),
                            ByteSize.of(SPARE_BYTES))));
        }
        addProcessorReasons(cpu, reasons);
    }

    private void addProcessorReasons(Reservation.Cpu cpu, List<Reason> reasons) {
        String lacks = "the CPU of " + settings.nodeName() + " lacks ";
        List<String> missing = missingFeatures(cpu.needs());
        if (!missing.isEmpty()) {
            String text = lacks + String.join(", ", missing) + ", which the program may have chosen to use; ";
            reasons.add(
                    cpu.mismatchAllowed()
                            ? Finding.CPU_FEATURES.warning(text + "the order allows the move anyway")
                            : Finding.CPU_FEATURES.blocker(text
                                    + "start it with `fulcrum run --portable` (Java also needs -XX:UseAVX; with NumPy"
                                    + " before 1.25, the command must name Python or a Python script), or"
                                    + " accept the risk with `fulcrum migrate --allow-cpu-mismatch`"));
        }
        List<String> withheld = missingFeatures(cpu.withheld());
        if (!withheld.isEmpty()) {
            reasons.add(Finding.CPU_HELD.warning(lacks + String.join(", ", withheld)
                    + "; the program was started without these features, but code that asks the CPU"
                    + " directly may still use them"));
        }
    }

    private List<String> missingFeatures(List<String> features) {
        List<String> missing = new ArrayList<>(features);
        missing.removeAll(settings.cpu().words());
        return missing;
    }
}
