package org.fulcrum.runtime.platform.job;

import java.util.List;

/**
 * The state of a frozen job, without the images of its processes and the contents of its files.
 *
 * @param firstPid pid of the first process, as the job sees it
 * @param family all processes, including zombies
 * @param members the living processes, in the order in which their images follow
 * @param scratchDirectories directories of which the job gets private versions
 * @param scratch the entries of these directories, parents first
 * @param outputName file in the working directory for the output of {@link OpenFile.Freed} streams
 */
public record JobImage(
        int firstPid,
        List<Kinship> family,
        List<Member> members,
        List<JobFile> files,
        List<OpenFile> openFiles,
        List<String> scratchDirectories,
        List<ScratchEntry> scratch,
        List<Container> containers,
        List<Segment> segments,
        List<Relay> relays,
        String outputName) {
    /** A living process. */
    public record Member(int pid, MemberSettings settings, MemberFiles files) {}

    /** Returns the first process. */
    public Member first() {
        return member(firstPid);
    }

    /** Returns a living process. */
    public Member member(int pid) {
        return members.stream()
                .filter(member -> member.pid() == pid)
                .findFirst()
                .orElseThrow();
    }
}
