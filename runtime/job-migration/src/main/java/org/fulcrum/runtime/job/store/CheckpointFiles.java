package org.fulcrum.runtime.job.store;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.core.residency.ImageLease;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.sys.Kernel;

/** The files that a protected job has in its {@link ImageDirectory}, besides the image, the label and the lease. */
public record CheckpointFiles(UserAgent agent, ImageDirectory directory) {
    /** The prefix of the directories, in the checkpoint directory, with what rollbacks have removed. */
    public static final String ROLLED_BACK = "rolled-back-";

    /** A node that is cut off must not create a file whose number a later home uses. */
    private static final long NUMBERS_PER_EPOCH = 1_000_000_000;

    private static final String LOGS = "undo";
    private static final String EXPIRED = "expired.";
    private static final Pattern NUMBERED_FILE = Pattern.compile("(?:image|pages)\\.([0-9]{1,18})");
    private static final Pattern NOTE = Pattern.compile("(?:expired|off)\\.([0-9]{1,18})(?:\\..*)?");

    /**
     * The facts about the end of a job's last copy.
     *
     * @param leaseEndMillis the time, by the clock of the file server, after which the copy has not run
     * @param isNodeOff whether its node has lost its memory since, so that no late writes can arrive
     */
    public record Crash(long leaseEndMillis, boolean isNodeOff) {}

    /** Returns the directory of the undo logs. */
    public String logDirectory() {
        return directory.path() + "/" + LOGS;
    }

    /** Returns the number of the first undo log of a home. */
    public static long firstNumberIn(long epoch) {
        return epoch * NUMBERS_PER_EPOCH;
    }

    /** Creates the directory of the undo logs, unless it exists. */
    public void createLogDirectory() {
        long result = agent.call(Nr.MKDIR, logDirectory(), 0700);
        Kernel.check(result == -Errno.EEXIST ? 0 : result, "creating " + logDirectory());
    }

    /** Returns the numbers of the undo logs, ascending. Throws if their directory cannot be read. */
    public List<Long> logs() {
        Optional<FileStatus> unusedRefresh = FileStatus.fromServer(agent, logDirectory());
        return agent.listExisting(logDirectory(), Integer.MAX_VALUE).stream()
                .map(FileCalls::name)
                .filter(name -> name.matches("[0-9]{1,18}"))
                .map(Long::valueOf)
                .sorted()
                .toList();
    }

    /** Returns the number for the next checkpoint of a home. A failed checkpoint may have left any of its files. */
    public long nextNumber(long epoch) {
        List<String> names = directory.names();
        Stream<Long> ofFiles = names.stream().flatMap(name -> numberIn(NUMBERED_FILE, name).stream());
        return Stream.concat(names.contains(LOGS) ? logs().stream() : Stream.empty(), ofFiles)
                        .reduce(firstNumberIn(epoch), Math::max)
                + 1;
    }

    /** Like {@link #removeUnused}, for the page files of a home's label. */
    public void removePageFilesBut(long epoch, List<StoredJob.PageFile> used) {
        removeNumbered(
                ImageDirectory.PAGES,
                epoch,
                used.stream().map(StoredJob.PageFile::number).collect(Collectors.toSet()));
    }

    /**
     * Removes the images and the undo logs that a label does not need. The caller may have lost its lease meanwhile, so
     * the files of later homes stay.
     */
    public void removeUnused(StoredJob.Checkpoint current) {
        long epoch = current.firstLog() / NUMBERS_PER_EPOCH;
        removeNumbered(ImageDirectory.IMAGE, epoch, Set.of(current.image()));
        for (String path : agent.list(logDirectory())) {
            String number = FileCalls.name(path).split("\\.", 2)[0];
            if (!number.matches("[0-9]{1,18}") || Long.parseLong(number) < current.firstLog()) {
                agent.removeTree(path);
            }
        }
        remove(name -> numberIn(NOTE, name).filter(noted -> noted < epoch).isPresent());
    }

    private void removeNumbered(String kind, long lastEpoch, Set<Long> kept) {
        remove(name -> name.startsWith(kind)
                && (name.equals(ImageDirectory.IMAGE) ? Optional.of(0L) : numberIn(NUMBERED_FILE, name))
                        .filter(number -> number < firstNumberIn(lastEpoch + 1) && !kept.contains(number))
                        .isPresent());
    }

    private static Optional<Long> numberIn(Pattern pattern, String name) {
        return Optional.of(pattern.matcher(name)).filter(Matcher::matches).map(found -> Long.valueOf(found.group(1)));
    }

    /** Removes the image and the page file of a checkpoint that has failed before its commit. */
    public void removeImage(long number) {
        remove(Set.of(ImageDirectory.imageName(number), ImageDirectory.PAGES + number)::contains);
    }

    static String nodeOffName(long epoch, int position) {
        return "off." + epoch + (position == 0 ? "" : ".p" + position);
    }

    /** Keeps the last home from committing a checkpoint. Its draft of a label exists before it checks its lease. */
    public void removeDrafts() {
        remove(name -> name.startsWith(ImageDirectory.LABEL + "."));
    }

    /**
     * Removes the files of a job that has ended or left. The lease stays as long as the node of a hibernation needs it.
     */
    public void removeAll() {
        remove(name -> !name.equals(ImageDirectory.UNCONFIRMED)
                && ImageLease.parse(name).isEmpty());
        if (!directory.names().contains(ImageDirectory.UNCONFIRMED)) {
            directory.remove();
        }
    }

    private void remove(Predicate<String> isMeant) {
        directory.names().stream().filter(isMeant).forEach(name -> agent.removeTree(directory.path() + "/" + name));
    }

    /** Returns when the label was written, by the clock of the file server. */
    public Optional<Long> labelMillis() {
        return FileStatus.fromServer(agent, directory.path() + "/" + ImageDirectory.LABEL)
                .map(status -> TimeUnit.NANOSECONDS.toMillis(status.modifiedNanos()));
    }

    /** Notes that the lease of a home has ended. */
    public void noteExpiry(long epoch, long leaseEndMillis) {
        note(EXPIRED + epoch + "." + leaseEndMillis);
    }

    /** Notes that a home has been switched off since the job ran there. */
    public void noteNodeOff(long epoch, int position) {
        note(nodeOffName(epoch, position));
    }

    /**
     * Notes that no late write of a part's home can arrive. Leaves the time of the job's directory, which stands for
     * the last renewal. {@code epoch} is that of the first part.
     */
    public void notePartOff(int position, long epoch) {
        ImageDirectory part = directory.ofPart(position);
        part.createForPart();
        part.checkpointFiles().noteNodeOff(epoch, 0);
    }

    /** Returns whether {@link #notePartOff} or {@link #noteNodeOff} has been called for a part. */
    public boolean isPartOff(int position, long epoch) {
        return directory.ofPart(position).names().contains(nodeOffName(epoch, 0))
                || directory.names().contains(nodeOffName(epoch, position));
    }

    private void note(String name) {
        if (!directory.names().contains(name)) {
            directory.writeFile(name, new byte[0]);
        }
    }

    /** Returns the notes about a home; empty if its lease has not ended. */
    public Optional<Crash> crashIn(long epoch) {
        return crashIn(epoch, directory.names());
    }

    static Optional<Crash> crashIn(long epoch, List<String> names) {
        return names.stream()
                .filter(name -> name.matches(Pattern.quote(EXPIRED + epoch) + "\\.[0-9]{1,18}"))
                .map(name -> Long.valueOf(name.substring(name.lastIndexOf('.') + 1)))
                .max(Long::compare)
                .map(millis -> new Crash(millis, names.contains(nodeOffName(epoch, 0))));
    }
}
