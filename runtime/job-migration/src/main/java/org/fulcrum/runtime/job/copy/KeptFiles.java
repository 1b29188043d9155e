package org.fulcrum.runtime.job.copy;

import static org.fulcrum.runtime.abi.FileControl.F_DUPFD_CLOEXEC;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.examination.Examination;
import org.fulcrum.runtime.job.examination.JobInventory;
import org.fulcrum.runtime.job.holding.BrokenConnection;
import org.fulcrum.runtime.job.holding.Holding;
import org.fulcrum.runtime.job.holding.RegularFile;
import org.fulcrum.runtime.job.holding.UsedFile;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.sys.Descriptors;

/**
 * Keeps the regular files and the outside connections of jobs open while these are rebuilt {@link InPlace}. A job then
 * still shares its offsets with other processes, such as the shell that has redirected its output. Thread-safe.
 */
public final class KeptFiles {
    /** A job that has not resumed within this time opens its files again, like any stored job. */
    private static final long LIFETIME_MINUTES = 5;

    private final Map<String, Map<Integer, Integer>> byImage = new ConcurrentHashMap<>();

    /** Copies the descriptors of a frozen job. */
    public void keep(String image, Examination frozen) {
        JobInventory inventory = frozen.inventory();
        Map<Integer, Integer> copies = new ConcurrentHashMap<>();
        byImage.put(image, copies);
        CompletableFuture.delayedExecutor(LIFETIME_MINUTES, TimeUnit.MINUTES).execute(() -> drop(image));
        for (int i = 0; i < inventory.openFiles().size(); i++) {
            Holding content = inventory.openFiles().get(i).content();
            if (content instanceof BrokenConnection
                    || content instanceof RegularFile open
                            && isOrdinary(inventory.files().get(open.file()))) {
                copies.put(
                        i,
                        RUNTIME.require(
                                "keeping a file open", Nr.FCNTL, inventory.descriptorOf(i), F_DUPFD_CLOEXEC, 0));
            }
        }
    }

    private static boolean isOrdinary(UsedFile file) {
        return file.status().type() == S_IFREG
                && !file.isDeleted()
                && file.place().isEmpty();
    }

    /** Moves the descriptors into a pool. Returns them by their indexes among the open files of the image. */
    public Map<Integer, Integer> take(String image, DescriptorPool pool) {
        Map<Integer, Integer> copies = Objects.requireNonNullElse(byImage.remove(image), Map.of());
        copies.values().forEach(pool::add);
        return copies;
    }

    /** Closes the descriptors of a job that is not rebuilt. */
    public void drop(String image) {
        Optional.ofNullable(byImage.remove(image))
                .ifPresent(copies -> copies.values().forEach(Descriptors::close));
    }
}
