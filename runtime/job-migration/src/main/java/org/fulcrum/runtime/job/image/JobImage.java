package org.fulcrum.runtime.job.image;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.fulcrum.runtime.job.PartRoute;
import org.fulcrum.runtime.job.Relay;
import org.fulcrum.runtime.job.container.Container;
import org.fulcrum.runtime.job.family.HelperSettings;
import org.fulcrum.runtime.job.family.Kinship;
import org.fulcrum.runtime.job.family.MemberSettings;
import org.fulcrum.runtime.job.holding.JobFile;
import org.fulcrum.runtime.job.holding.MemberFiles;
import org.fulcrum.runtime.job.holding.OpenFile;
import org.fulcrum.runtime.job.ipc.IpcObject;
import org.fulcrum.runtime.job.scratch.ScratchEntry;
import org.fulcrum.runtime.linux.sys.Clocks;
import org.fulcrum.runtime.platform.MemoryArea;
import org.fulcrum.runtime.platform.Numbered;

/**
 * The description of a frozen job, and the first entry of its image. The contents of its files and the states of its
 * processes are further entries; {@link Entries} has their names and their order.
 *
 * @param firstPid pid of the first process, as the job sees it
 * @param family all processes, including zombies
 * @param members the living processes, in the order of their entries
 * @param scratchDirectories directories of which the job gets private versions
 * @param scratch the entries of these directories, parents first
 * @param outputName file in the working directory for the output of {@code FreedStream}s
 * @param forks in the order of their entries
 * @param routes what a part knows about the other parts
 * @param processors for a part, the mask of all CPUs that its processes may use
 */
public record JobImage(
        @Numbered(1) int firstPid,
        @Numbered(2) List<Kinship> family,
        @Numbered(3) List<Member> members,
        @Numbered(4) List<JobFile> files,
        @Numbered(5) List<OpenFile> openFiles,
        @Numbered(6) List<String> scratchDirectories,
        @Numbered(7) List<ScratchEntry> scratch,
        @Numbered(8) List<Container> containers,
        @Numbered(9) List<IpcObject> systemV,
        @Numbered(10) List<Relay> relays,
        @Numbered(11) String outputName,
        @Numbered(12) Time time,
        @Numbered(13) List<Fork> forks,
        @Numbered(14) List<PartRoute> routes,
        @Numbered(value = 15, optional = true) byte[] processors,
        @Numbered(16) List<Starter> starters) {

    /**
     * A starter of Apptainer. It is no member, because the new home replaces it.
     *
     * @param program its child in a container
     * @param servesImage whether it has the image of that container; other starters may share it
     * @param files only the directory, the standard streams and the descriptors with locks count
     * @param signals the numbers of its pending signals
     */
    public record Starter(
            @Numbered(1) int pid,
            @Numbered(2) int program,
            @Numbered(3) boolean servesImage,
            @Numbered(4) MemberFiles files,
            @Numbered(5) List<Integer> signals,
            @Numbered(6) int parentDeathSignal,
            @Numbered(7) HelperSettings settings) {}

    /**
     * A living process.
     *
     * @param bodyOffer for a deputy whose body stays on its host, the means to claim that body; else empty
     */
    public record Member(
            @Numbered(1) int pid,
            @Numbered(2) MemberSettings settings,
            @Numbered(3) MemberFiles files,
            @Numbered(4) byte[] bodyOffer) {
        public boolean isDeputy() {
            return bodyOffer.length > 0;
        }
    }

    /**
     * The clocks of the job when the image was written, in nanoseconds.
     *
     * @param rawLead see {@link Clocks#rawLeadNanos}
     * @param vdso the code with which the kernel of the old home lets programs read clocks
     */
    public record Time(
            @Numbered(1) long monotonic,
            @Numbered(2) long boot,
            @Numbered(3) long rawLead,
            @Numbered(4) byte[] vdso) {
        /** Returns the values from which the clocks continue. */
        public Clocks.Reading clocks() {
            return new Clocks.Reading(monotonic, boot);
        }
    }

    /**
     * Pages that a process gets before it has children, so that all of them share these pages.
     *
     * @param heirs the descendants that use some of the pages
     * @param pages an encoded {@code PageRuns} in the areas; some may have arrived before the image
     */
    public record Fork(
            @Numbered(1) int pid,
            @Numbered(2) List<Integer> heirs,
            @Numbered(3) List<MemoryArea> areas,
            @Numbered(4) byte[] pages) {}

    /** Returns the files of the first process. */
    public MemberFiles firstFiles() {
        return starters.stream()
                .filter(starter -> starter.pid == firstPid)
                .map(Starter::files)
                .findFirst()
                .orElseGet(() -> member(firstPid).files());
    }

    /** Returns the pids that the processes of containers have in the job. */
    public Set<Integer> pidsInContainers() {
        return containers.stream()
                .flatMap(container -> container.members().stream())
                .map(Container.Member::pid)
                .collect(Collectors.toSet());
    }

    /** Returns a living process. */
    public Member member(int pid) {
        return members.stream()
                .filter(member -> member.pid() == pid)
                .findFirst()
                .orElseThrow();
    }
}
