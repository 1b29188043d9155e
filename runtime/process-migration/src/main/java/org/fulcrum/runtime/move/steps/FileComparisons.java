package org.fulcrum.runtime.move.steps;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.linux.files.FileHashes;
import org.fulcrum.runtime.linux.files.FileWatches;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.move.process.ManagedProcess;
import org.fulcrum.runtime.move.rules.Peers;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.SiteUser;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.wire.MissingFiles;
import org.fulcrum.runtime.wire.Wire;

/**
 * Asks other nodes whether they have the files that a process maps. If only hashes can decide, both nodes start to
 * compute them. The answers are only for estimates: the host compares all files again during a move. Thread-safe.
 */
public final class FileComparisons {
    /** Max duration of a comparison. The program runs meanwhile. Afterwards, undecided files count as missing. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Max size of the files in one question, in bytes. A control message must fit into one fragment. */
    private static final int MAX_QUESTION_BYTES = 32_000;

    private static final int MAX_REMEMBERED = 16_384;

    private final FileHashes hashes;
    private final Peers peers;
    private final String site;
    private final Set<NodeFile> knownCopies = ConcurrentHashMap.newKeySet();

    private record NodeFile(String node, SiteUser user, String stamp) {}

    /**
     * The result of a comparison.
     *
     * @param files the mapped files that a host may replace by its own copies
     * @param missingBytes size of the mapped files that a move would transfer
     */
    public record Comparison(List<FileIdentity> files, long missingBytes) {}

    public FileComparisons(FileHashes hashes, Peers peers, String site) {
        this.site = site;
        this.hashes = hashes;
        this.peers = peers;
    }

    /**
     * Compares the mapped files of a process with those of a node.
     *
     * @param awaitHashes whether to ask again for up to 1 s while hashes are being computed
     */
    public Comparison compare(ManagedProcess process, String node, boolean awaitHashes) {
        List<Vma> mappings;
        List<Vma> comparable;
        try {
            mappings = ProcFs.mappings(process.pid());
            comparable = FileWatches.of(process.pid()).comparable(mappings);
        } catch (IOException ended) {
            return new Comparison(List.of(), 0);
        }
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        Set<String> same = new HashSet<>();
        SiteUser user = new SiteUser(site, process.uid(), process.gid());
        List<FileIdentity> files = MissingFiles.identities(comparable, hashes);
        while (findCopies(node, user, files, same, deadline)
                && awaitHashes
                && deadline - System.nanoTime() > RETRY_NANOS) {
            LockSupport.parkNanos(RETRY_NANOS);
            files = MissingFiles.identities(comparable, hashes);
        }
        long missingBytes =
                MissingFiles.wholeMappings(process.pid(), mappings, MissingFiles.unknownPaths(mappings, same))
                        .values()
                        .stream()
                        .mapToLong(Long::longValue)
                        .sum();
        return new Comparison(files, missingBytes);
    }

    /** Adds the paths of the files that a node has to {@code same}. Returns true if a file is undecided. */
    private boolean findCopies(String node, SiteUser user, List<FileIdentity> files, Set<String> same, long deadline) {
        Deque<FileIdentity> unknown = new ArrayDeque<>();
        for (FileIdentity file : files) {
            if (knownCopies.contains(new NodeFile(node, user, file.stamp()))) {
                same.add(file.path());
            } else {
                unknown.add(file);
            }
        }
        boolean undecided = false;
        while (!unknown.isEmpty()) {
            List<FileIdentity> question = takeQuestion(unknown);
            List<FileIdentity.Match> answer = ask(node, user, question, deadline);
            if (answer.size() != question.size()) {
                return false;
            }
            for (int i = 0; i < answer.size(); i++) {
                FileIdentity file = question.get(i);
                if (answer.get(i) == FileIdentity.Match.SAME) {
                    remember(new NodeFile(node, user, file.stamp()));
                    same.add(file.path());
                } else if (answer.get(i) == FileIdentity.Match.UNDECIDED) {
                    hashes.requestHash(file.path());
                    undecided = true;
                }
            }
        }
        return undecided;
    }

    private static List<FileIdentity> takeQuestion(Deque<FileIdentity> files) {
        List<FileIdentity> question = new ArrayList<>();
        int bytes = 0;
        while (!files.isEmpty() && bytes < MAX_QUESTION_BYTES) {
            question.add(files.remove());
            bytes += Wire.fileIdentity(question.getLast()).length;
        }
        return question;
    }

    /** Returns the answer of a node, or an empty list if the node does not answer in time. */
    private List<FileIdentity.Match> ask(String node, SiteUser user, List<FileIdentity> files, long deadline) {
        return peers.compareFiles(node, user, files)
                .exceptionally(refused -> List.of())
                .completeOnTimeout(List.of(), deadline - System.nanoTime(), TimeUnit.NANOSECONDS)
                .join();
    }

    private void remember(NodeFile copy) {
        if (knownCopies.size() >= MAX_REMEMBERED) {
            knownCopies.clear();
        }
        knownCopies.add(copy);
    }
}
