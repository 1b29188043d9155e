package org.fulcrum.runtime.job.container;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.platform.Numbered;

/**
 * Apptainer's layers above an image. native-btl/guard/node_paths.c recognizes a writable overlay too.
 *
 * @param directories the read-only layers of {@code --overlay} as paths of the job, the top one first
 * @param isWritable whether the session has the container's changes, as with {@code --writable-tmpfs}
 * @param options further options of the mount, each after a comma
 */
public record Overlay(
        @Numbered(1) List<String> directories,
        @Numbered(2) boolean isWritable,
        @Numbered(3) String options) {
    /** The place of the changes in the session directory. */
    public static final String CHANGES = "/tmpfs/upper";

    private static final String WORK = "/tmpfs/work";

    /** The kernel creates this directory at each mount, and lets nobody read it. */
    public static final String OF_KERNEL = WORK + "/work";

    /** A new session has each read-only layer below this directory, under its path in the job. */
    static final String LAYERS = "/layers";

    /** An image without further layers. */
    static final Overlay PLAIN = new Overlay(List.of(), false, "");

    private static final Pattern MOUNT = Pattern.compile("r[ow],(?:seclabel,)?lowerdir=(?<layers>(?:[^:,]*:)*)"
            + "(?<session>[^:,]*)" + ContainerImage.POINTS + ":\\k<session>" + ContainerImage.CONTENT
            + "(?<changes>,upperdir=\\k<session>" + CHANGES + ",workdir=\\k<session>" + WORK + ")?"
            + "(?<options>(?:,(?!upperdir)[^,]*)*)");
    private static final Pattern KEPT_OPTION = Pattern.compile("userxattr|xino=on");

    /** Mount options cannot contain these characters without escapes. */
    private static final Pattern PLAIN_PATH = Pattern.compile("/[^:,\\\\\\s]+");

    /**
     * Reads the options of a mount. Returns empty for a layout that Apptainer does not use with a temporary overlay.
     *
     * @param pathInJob translates the place of a layer in the original session
     */
    static Optional<Overlay> parse(String mountOptions, UnaryOperator<String> pathInJob) {
        Matcher mount = MOUNT.matcher(mountOptions);
        if (!mount.matches()) {
            return Optional.empty();
        }
        String session = mount.group("session");
        List<String> directories = Stream.of(mount.group("layers").split(":"))
                .filter(layer -> !layer.isEmpty())
                .map(layer -> layer.startsWith(session + LAYERS + "/")
                        ? layer.substring((session + LAYERS).length())
                        : pathInJob.apply(layer))
                .toList();
        String options = Stream.of(mount.group("options").split(","))
                .filter(KEPT_OPTION.asMatchPredicate())
                .map(option -> "," + option)
                .collect(Collectors.joining());
        boolean isWritable = mount.group("changes") != null;
        return Optional.of(directories.isEmpty() && !isWritable ? PLAIN : new Overlay(directories, isWritable, options))
                .filter(_ -> directories.stream().allMatch(PLAIN_PATH.asMatchPredicate()));
    }

    /** Returns the options for a mount in a new session directory. */
    String mountOptions(String session) {
        return "lowerdir="
                + directories.stream()
                        .map(path -> session + LAYERS + path + ":")
                        .collect(Collectors.joining())
                + session + ContainerImage.POINTS + ":" + session + ContainerImage.CONTENT
                + (isWritable ? ",upperdir=" + session + CHANGES + ",workdir=" + session + WORK : "")
                + options;
    }
}
