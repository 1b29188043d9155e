package org.fulcrum.runtime.job.copy;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.VdsoImage;
import org.fulcrum.runtime.job.family.MemberSettingsCalls;
import org.fulcrum.runtime.job.family.NumaCalls;
import org.fulcrum.runtime.job.image.ImageReader;
import org.fulcrum.runtime.job.image.JobImage;
import org.fulcrum.runtime.job.ipc.Segment;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.memory.Adoption;
import org.fulcrum.runtime.linux.memory.EarlyMappings;
import org.fulcrum.runtime.linux.memory.FileViews;
import org.fulcrum.runtime.linux.memory.HugePages;
import org.fulcrum.runtime.linux.memory.MemoryLayout;
import org.fulcrum.runtime.linux.memory.PageRound;
import org.fulcrum.runtime.linux.memory.PageTransferRunner;
import org.fulcrum.runtime.linux.net.StreamSocket;
import org.fulcrum.runtime.linux.state.InterruptedWaits;
import org.fulcrum.runtime.linux.state.ProcessRestore;
import org.fulcrum.runtime.linux.state.SettingsCalls;
import org.fulcrum.runtime.linux.state.SignalRequeue;
import org.fulcrum.runtime.linux.state.ThreadRebuild;
import org.fulcrum.runtime.linux.state.UsageReader;
import org.fulcrum.runtime.linux.sys.Clocks;
import org.fulcrum.runtime.linux.trace.BreakpointGuard;
import org.fulcrum.runtime.linux.trace.HomeVdso;
import org.fulcrum.runtime.linux.trace.Ptrace;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.linux.trace.Tracer;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.JobUser;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.Vma;

/** Turns an agent into a process of the job. The process dies with its tracer until it is complete. */
public final class NewMember implements ImageReader.Member, AutoCloseable {
    private final JobImage.Member member;
    private final NewFamily family;
    private final JobUser user;
    private final NewFiles files;
    private final CapturedProcess captured;
    private final Tracer tracer;
    private final TracedProcess process;
    private final HomeVdso vdso;
    private final MemoryLayout layout;

    /** Prepares the member's agent. {@code oldVdso} is the vdso of the old home. */
    public NewMember(
            NewFamily family,
            JobImage.Member member,
            JobUser user,
            NewFiles files,
            CapturedProcess captured,
            VdsoImage oldVdso) {
        this.member = member;
        this.user = user;
        this.files = files;
        this.captured = captured;
        this.family = family;
        Agent agent = family.prepare(member);

        enter(agent, files.directory(member.files().directory()));
        ProcessImage image = captured.image();
        ProcessImage numbered = image.with(member.files().withFileNumbers(image.mappings()));
        tracer = Tracer.atHome(agent.localPid());
        process = new TracedProcess(tracer.ptrace(), agent.localPid(), image.pid());
        vdso = new HomeVdso(process, oldVdso, image.mappings());
        layout = new MemoryLayout(process, numbered, captured.pageRuns(), List.of(), vdso);
    }

    private static void enter(Agent agent, int directory) {
        agent.require("entering the working directory as the job's user", Nr.FCHDIR, agent.give(directory));
    }

    @Override
    public int localPid() {
        return process.pid();
    }

    /** Gives a process its pages. */
    interface Pages<X extends Exception> {
        void writeInto(NewMember process) throws X;
    }

    /** Creates the mappings with their pages. Closes this object after a failure. */
    <X extends Exception> NewMember fill(Adoption adoption, Pages<X> pages) throws X {
        try {
            createMappings(adoption);
            pages.writeInto(this);
            return this;
        } catch (Exception | Error e) {
            close();
            throw e;
        }
    }

    private void createMappings(Adoption adoption) {
        ProcessImage image = captured.image();
        tracer.run(() -> {
            process.seizeAll(Ptrace.OPTIONS_BODY);
            process.blockSignals(process.leader());
            process.injectInVdso();
            process.callOrThrow(process.leader(), "close_range", Nr.CLOSE_RANGE, 0, -1, 0);
            process.createScratch(image.scratchBase(), image.scratchSlots());
            if (!image.settings().hugePages()) {
                HugePages.disable(process);
            }
            ThreadRebuild.unregisterSequence(process, process.leader());
            layout.createMappings(
                    Optional.of(new EarlyMappings(process, files.mappedFiles())),
                    new FileViews(process, List.of(), List.of()),
                    adoption);
            image.mappings().stream().filter(Vma::systemV).forEach(v -> Segment.attach(process, v));
            process.forgetVdso();
        });
    }

    @Override
    public void receive(StreamSocket pages) throws IOException {
        PageTransferRunner.receive(tracer, process, pages, () -> PageRound.read(pages), layout, _ -> {});
    }

    @Override
    public void createPagesAhead() {
        tracer.post(() -> HugePages.populate(
                captured.pageRuns(), (nr, arguments) -> process.call(process.leader(), nr, arguments)));
    }

    /**
     * Restores everything else, and leaves the process in its waiting loop.
     *
     * @param rawLeadNanos {@code Clocks.rawLeadNanos} of the old home
     * @return the threads with which {@code FrozenCopy} must resume the process
     */
    public ProcessImage complete(long rawLeadNanos) {
        return tracer.call(() -> {
            int executable =
                    process.descriptors().give(files.executable(member.files().executable()));
            layout.finish(executable);
            process.descriptors().close(executable);
            NewDescriptors descriptors = new NewDescriptors(process, member.files(), files);
            descriptors.receive();
            ProcessRestore restore = ProcessRestore.of(process, captured.image(), vdso);
            ProcessImage image = restore.inNewProcess(
                    captured.image(),
                    Clocks.hasRawLead(rawLeadNanos) ? OptionalLong.empty() : OptionalLong.of(rawLeadNanos),
                    this::createThreads);
            new BreakpointGuard(process).install();
            restore.hooks().add(captured.usage().missingIn(UsageReader.of(process)));
            SignalRequeue signals = new SignalRequeue(process);
            boolean unusedAny = member.isDeputy() ? signals.putBackInDeputy(image) : signals.putBack(image);
            ProcessImage resuming = new InterruptedWaits(process).withTimeoutsAfterMove(image);
            MemberSettingsCalls.completeThreads(process, member.settings(), user);
            member.settings()
                    .numa()
                    .forEach(numa -> NumaCalls.restore(
                            process,
                            numa,
                            captured.pageRuns().union(captured.kept().pages())));
            descriptors.complete(captured.image().mappings());
            MemberSettingsCalls.complete(
                    process, member.settings(), InterruptedWaits.clockNanos(process) - image.clockNanos());
            new SettingsCalls(process).apply(process.leader(), image.settings());
            process.leaveInWaitingLoop();
            return member.isDeputy() ? resuming.scratchOnly() : resuming.threadsOnly();
        });
    }

    private void createThreads(ProcessImage image) {
        family.createThreads(
                member.pid(),
                process,
                image.tids().stream().filter(tid -> !process.has(tid)).toList());
    }

    @Override
    public void close() {
        tracer.close();
    }
}
