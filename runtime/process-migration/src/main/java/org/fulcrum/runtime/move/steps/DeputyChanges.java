package org.fulcrum.runtime.move.steps;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.deputy.DeputyParking.Deputy;
import org.fulcrum.runtime.linux.deputy.DeputyRecovery.Stage;
import org.fulcrum.runtime.linux.deputy.HomeProcess;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.linux.sys.Clocks;
import org.fulcrum.runtime.move.process.HostLink;
import org.fulcrum.runtime.move.process.Journal;
import org.fulcrum.runtime.move.process.ManagedProcess;
import org.fulcrum.runtime.move.process.ManagedProcesses;
import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.Wire;

/**
 * Gives a body a deputy on another node, while the body stays on its host. The move of the body's job copies the deputy
 * like any process. Until that move has ended, the journals of both homes mark their deputies as held. Thread-safe.
 */
public record DeputyChanges(MoveContext context, ManagedProcesses processes, Recovery recovery) {
    /**
     * A deputy whose body is stopped.
     *
     * @param process the deputy, which is traced and has no signal listener
     * @param slots size of its scratch region
     * @param offer what the next home needs for {@link #claim}
     */
    public record HeldDeputy(HomeProcess process, int slots, byte[] offer) {}

    /**
     * Stops a body and its deputy, and offers the body to the next home.
     *
     * @param record gets the deputy's scratch region before the deputy is held
     * @param links receives the connection to the host. While it is open, the host waits without a timeout
     * @return empty if the process is at home or moving
     */
    public Optional<HeldDeputy> hold(
            ManagedProcess process, String nextHome, HomeProcess.CrashRecord record, Consumer<HostLink> links)
            throws MoveFailed {
        ManagedProcess.Away away = process.beginReconnect();
        if (away == null) {
            return Optional.empty();
        }
        Journal.AwayLocation location = away.location().withStage(Stage.HELD);
        Journal.Entry held;
        String token;
        try {
            away.pauseSignals();
            ProcessImage image = away.link()
                    .stopBody(process.pid(), Set.of(), away.image(), context.server())
                    .image();
            token = away.link().offerBody(nextHome);
            record.saveUndo(image.scratchOnly());
            held = context.journal().recordAway(process, process.epoch(), image, location);
        } catch (MoveFailed | RuntimeException | Error e) {
            away.thaw();
            process.endMove();
            throw e;
        }
        process.setAway(null);
        links.accept(away.link());
        away.loop().stop();
        try (Deputy deputy = away.deputy()) {
            Journal.Entry offer = held.with(new ProcessId(held.pid(), held.startTicks()), location.withToken(token));
            return Optional.of(new HeldDeputy(
                    HomeProcess.unpark(deputy, held.image()), held.image().scratchSlots(), Journal.encode(offer)));
        }
    }

    /** At the next home, claims the body for a new process, and records that process as a held deputy. */
    public void claim(ProcessId deputy, byte[] offer) throws IOException {
        Journal.Entry entry = Journal.decode(offer);
        Journal.AwayLocation location = Objects.requireNonNull(entry.away(), "an offer names the host");
        HostLink.ReattachAddress host = location.address();
        try (FrameStream stream =
                context.server().client().open(host.host(), host.port(), host.token(), Frames.PURPOSE_CLAIM)) {
            stream.socket().timeout(HostLink.STEP_TIMEOUT_MILLIS);
            stream.send(
                    Frames.CLAIM_BODY,
                    0,
                    Wire.writer()
                            .putInt(deputy.pid())
                            .putLong(Clocks.rawLeadNanos())
                            .payload());
            stream.receive();
            processes.addDeputy(entry.with(deputy, location.withToken(Wire.text(stream.payload()))));
        } catch (IOException e) {
            throw new IOException("cannot take over a rank on " + location.node() + ": " + e.getMessage(), e);
        }
    }

    /** Lets held deputies serve their bodies, which then resume. May be repeated. */
    public void resume(List<ProcessId> deputies) throws IOException {
        recovery.resumeHeld(deputies);
    }
}
