package org.fulcrum.runtime.job.container;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The mounts that rebuild the view of a container from the view of its job. Does no I/O. */
public final class MountPlan {
    private static final Map<String, Container.Kind> OWN_TYPES = Map.of(
            "tmpfs",
            Container.Kind.TMPFS,
            "proc",
            Container.Kind.PROC,
            "devpts",
            Container.Kind.DEVPTS,
            "mqueue",
            Container.Kind.MQUEUE);
    private static final Pattern KEPT_OPTION = Pattern.compile("(size|nr_inodes|mode|ptmxmode|hidepid|subset)=.*");

    private final List<MountLine> outer;
    private final Set<String> outerDevices;
    private final Optional<String> sessionDevice;
    private final List<MountLine> ofStarter;
    private String sessionOptions = "";
    private Overlay overlay = Overlay.PLAIN;
    private final List<Container.Mount> mounts = new ArrayList<>();
    private final Map<Integer, Container.Mount> mountsById = new HashMap<>();
    private final Map<String, Container.Mount> ownByDevice = new HashMap<>();

    /**
     * Compares the mounts of a container with those of its job.
     *
     * @param sessionDevice the device of Apptainer's session directory, such as {@code 0:45}
     * @param ofStarter the mounts of Apptainer's starter
     * @throws IllegalArgumentException if the job's user could not make a mount again
     */
    MountPlan(MountTable ofContainer, MountTable ofJob, Optional<String> sessionDevice, List<MountLine> ofStarter) {
        this.sessionDevice = sessionDevice;
        this.ofStarter = ofStarter;
        outer = ofJob.visible();
        outerDevices = ofJob.devices();
        List<MountLine> inner = ofContainer.visible();
        List<String> strays =
                inner.stream().filter(this::isStray).map(MountLine::point).toList();
        inner.stream()
                .filter(line -> strays.stream().noneMatch(point -> isIn(line.point(), point)))
                .forEach(this::add);
    }

    /**
     * Apptainer's own session appears in a container that binds the directory of the installation. The console is the
     * terminal of the caller, which stays behind.
     */
    private boolean isStray(MountLine line) {
        return isOfSession(line) && line.root().isEmpty()
                || sessionDevice.isPresent() && line.point().equals("/dev/console");
    }

    private boolean isOfSession(MountLine line) {
        return sessionDevice.equals(Optional.of(line.device()));
    }

    /** Returns where a text of /proc/PID/mountinfo shows a device such as {@code 8:1}, the latest mount first. */
    public static List<String> pointsOf(String table, String device) {
        return table.lines()
                .map(MountLine::parse)
                .filter(line -> line.device().equals(device))
                .map(MountLine::point)
                .toList()
                .reversed();
    }

    private static boolean isIn(String path, String directory) {
        return (path + "/").startsWith(directory + "/");
    }

    private void add(MountLine line) {
        if (line.root().endsWith("//deleted")) {
            throw unsupported(line);
        }
        Optional<Container.Mount> includer = mounts.reversed().stream()
                .filter(mount -> isIn(line.point(), mount.point()))
                .findFirst()
                .filter(parent -> parent.kind() == Container.Kind.BIND
                        && showing(line, sourceOf(parent, line.point()))
                                .filter(origin -> (origin.flags() | parent.recursiveFlags()) == line.flags())
                                .isPresent());
        if (includer.isEmpty()) {
            mounts.add(outerDevices.contains(line.device()) ? bind(line) : own(line));
        }
        mountsById.put(line.id(), includer.orElse(mounts.getLast()));
    }

    /** Returns the path in the job for a path below a bind mount of the container. */
    public static String sourceOf(Container.Mount bind, String path) {
        return bind.source() + path.substring(bind.point().length());
    }

    /** Returns the job's mount at a path, if that path leads to the root of the container's mount. */
    private Optional<MountLine> showing(MountLine line, String path) {
        return outer.reversed().stream()
                .filter(mount -> isIn(path, mount.point()))
                .findFirst()
                .filter(mount -> mount.device().equals(line.device())
                        && line.root()
                                .equals(mount.root()
                                        + path.substring(mount.point().length())));
    }

    private Container.Mount bind(MountLine line) {
        return outer.stream()
                .filter(mount -> isIn(line.root(), mount.root()))
                .sorted(Comparator.comparingInt(mount -> -mount.root().length()))
                .map(mount -> mount.point() + line.root().substring(mount.root().length()))
                .flatMap(path -> showing(line, path)
                        .map(origin -> new Container.Mount(
                                Container.Kind.BIND, line.point(), path, line.flags(), line.flags() & ~origin.flags()))
                        .stream())
                .findFirst()
                .orElseThrow(() -> unsupported(line));
    }

    private Container.Mount own(MountLine line) {
        if (isOfSession(line)) {
            sessionOptions = keptOptions(line);
            return new Container.Mount(Container.Kind.SESSION, line.point(), line.root(), line.flags(), 0);
        }
        if (sessionDevice.isPresent() && line.point().isEmpty() && line.type().equals("overlay")) {
            overlay = Overlay.parse(line.options(), this::pathOfLayer).orElseThrow(() -> unsupported(line));
            return new Container.Mount(Container.Kind.SESSION, "", ContainerImage.ROOT, line.flags(), 0);
        }
        if (sessionDevice.isPresent() && line.type().equals("sysfs")) { // only a setuid starter can mount a new one
            return new Container.Mount(Container.Kind.BIND, line.point(), "/sys" + line.root(), line.flags(), 0);
        }
        Container.Kind kind = OWN_TYPES.get(line.type());
        Container.Mount first = ownByDevice.get(line.device());
        if (first != null && kind == Container.Kind.PROC) {
            return new Container.Mount(
                    Container.Kind.INNER_BIND, line.point(), first.point() + line.root(), line.flags(), 0);
        }
        if (kind == null
                || first != null
                || kind != Container.Kind.TMPFS && !line.root().isEmpty()) {
            throw unsupported(line);
        }
        return ownByDevice.computeIfAbsent(
                line.device(), _ -> new Container.Mount(kind, line.point(), keptOptions(line), line.flags(), 0));
    }

    /** Apptainer binds a directory into its session. Returns an empty path for any other layer. */
    private String pathOfLayer(String place) {
        return ofStarter.reversed().stream()
                .filter(mount -> isIn(place, mount.point()))
                .max(Comparator.comparingInt(mount -> mount.point().length()))
                .filter(mount -> outerDevices.contains(mount.device()))
                .map(mount -> sourceOf(bind(mount), place))
                .orElse("");
    }

    private static String keptOptions(MountLine line) {
        return Stream.of(line.options().split(","))
                .filter(KEPT_OPTION.asMatchPredicate())
                .collect(Collectors.joining(","));
    }

    /** Returns the paths of the job that the container binds. */
    public List<String> sources() {
        return Stream.concat(
                        mounts.stream()
                                .filter(mount -> mount.kind() == Container.Kind.BIND
                                        && !mount.source().isEmpty())
                                .map(Container.Mount::source),
                        overlay.directories().stream())
                .toList();
    }

    /** Returns what lies above the image of Apptainer, if that is more than the mount points. */
    public Optional<Overlay> overlay() {
        return Optional.of(overlay).filter(layers -> !layers.equals(Overlay.PLAIN));
    }

    /** Returns the options for the tmpfs of Apptainer's session. */
    public String sessionOptions() {
        return sessionOptions;
    }

    private static IllegalArgumentException unsupported(MountLine line) {
        return new IllegalArgumentException(
                "the target node cannot repeat its mount of " + line.type() + " at " + line.point() + "/");
    }

    /** Returns the mounts, parents first. */
    public List<Container.Mount> mounts() {
        return mounts;
    }

    /** Returns the mount of this plan that rebuilds the container's mount with an id. */
    public Optional<Container.Mount> mountOf(int id) {
        return Optional.ofNullable(mountsById.get(id));
    }
}
