package org.fulcrum.runtime.job.copy;

import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.Prctl.PR_SET_PDEATHSIG;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.container.Container;
import org.fulcrum.runtime.job.container.ContainerImage;
import org.fulcrum.runtime.job.container.ImageFingerprint;
import org.fulcrum.runtime.job.container.NewContainer;
import org.fulcrum.runtime.job.container.NewImage;
import org.fulcrum.runtime.job.container.RunningStarter;
import org.fulcrum.runtime.job.holding.HoldingBuilder;
import org.fulcrum.runtime.job.holding.MemberFiles;
import org.fulcrum.runtime.job.image.JobImage;
import org.fulcrum.runtime.job.scratch.ScratchWriter;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.UserAgent;

/** Gives the containers of a new job their mounts, their FUSE servers and the replacements of their starters. */
final class NewContainers {
    private final NewFamily family;
    private final JobImage image;
    private final DescriptorPool pool;
    private final Map<Integer, Map<String, Integer>> sourcesByFirstPid = new HashMap<>();
    private final Map<Integer, Mounted> imagesByFirstPid = new HashMap<>();
    private final ImageFingerprint.Cache fingerprints = new ImageFingerprint.Cache();

    /**
     * Descriptors of the runtime, and the server's pid in the job; 0 without a server. The container has the layers
     * open.
     */
    private record Mounted(int file, int session, int serverPid, Map<String, Integer> layers) {}

    NewContainers(NewFamily family, JobImage image, DescriptorPool pool) {
        this.family = family;
        this.image = image;
        this.pool = pool;
    }

    /** Starts all servers, which then get ready at the same time. */
    void begin(HoldingBuilder files) throws IOException {
        for (Container container : image.containers()) {
            Agent first = family.agent(container.firstPid());
            sourcesByFirstPid.put(container.firstPid(), new NewContainer(container, first).openSources());
            for (ContainerImage content : container.image()) {
                imagesByFirstPid.put(
                        container.firstPid(),
                        mount(container, new NewImage(content, first), files.reopen(content.file(), O_RDONLY)));
            }
        }
    }

    private Mounted mount(Container container, NewImage created, int file) throws IOException {
        Map<String, Integer> layers = created.openLayers();
        if (created.image().server().isEmpty()) {
            int tree = created.openSandbox(FileCalls.link(RUNTIME, "/proc/self/fd/" + file));
            Mounted mounted = new Mounted(file, pool.add(created.mountSession()), 0, layers);
            created.mountSandbox(tree);
            return mounted;
        }
        JobImage.Starter starter = startersOf(container)
                .filter(JobImage.Starter::servesImage)
                .findFirst()
                .orElseThrow();
        try (Agent server = family.startServer(starter)) {
            Mounted mounted = new Mounted(file, pool.add(created.mountSession()), (int) server.call(Nr.GETPID), layers);
            created.mountFile(container, server, file, fingerprints);
            return mounted;
        }
    }

    private Stream<JobImage.Starter> startersOf(Container container) {
        return image.starters().stream()
                .filter(starter -> container.innerPid(starter.program()).isPresent());
    }

    /** Completes the mounts of a container. */
    NewContainer mount(Container container, ScratchWriter.Contents contents) throws IOException {
        NewContainer created = new NewContainer(container, family.agent(container.firstPid()));
        Mounted mounted = imagesByFirstPid.get(container.firstPid());
        if (mounted != null) {
            try (UserAgent agent = family.startUserAgent(0)) {
                new NewImage(container.image().getFirst(), created.first())
                        .complete(container, agent, mounted.session, mounted.layers, contents);
            }
        }
        created.mount(Objects.requireNonNull(sourcesByFirstPid.get(container.firstPid())));
        return created;
    }

    /**
     * Must follow the last process. A server with several starters ends by itself, with the last process of its
     * container.
     */
    void replaceStarters(ToIntFunction<MemberFiles.Descriptor> openFiles) {
        for (Container container : image.containers()) {
            List<JobImage.Starter> starters = startersOf(container).toList();
            for (JobImage.Starter starter : starters) {
                Optional<Mounted> own = Optional.ofNullable(imagesByFirstPid.get(container.firstPid()))
                        .filter(_ -> starter.servesImage());
                List<Integer> descriptors = new ArrayList<>(Collections.nCopies(RunningStarter.STREAMS, -1));
                descriptors.add(own.map(Mounted::file).orElse(-1));
                descriptors.add(own.map(Mounted::session).orElse(-1));
                for (MemberFiles.Descriptor kept : starter.files().descriptors()) {
                    if (kept.number() < RunningStarter.STREAMS) {
                        descriptors.set(kept.number(), openFiles.applyAsInt(kept));
                    } else {
                        descriptors.add(openFiles.applyAsInt(kept));
                    }
                }
                Agent agent = family.prepareHelper(starter.pid(), starter.settings());
                agent.require("PR_SET_PDEATHSIG", Nr.PRCTL, PR_SET_PDEATHSIG, starter.parentDeathSignal());
                starter.signals().forEach(signal -> agent.call(Nr.KILL, starter.pid(), signal));
                agent.replaceStarter(
                        starter.program(),
                        own.filter(_ -> starters.size() == 1)
                                .map(Mounted::serverPid)
                                .orElse(0),
                        descriptors);
            }
        }
    }
}
