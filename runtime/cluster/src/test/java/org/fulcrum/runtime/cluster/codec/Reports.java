package org.fulcrum.runtime.cluster.codec;

import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.cluster.message.GuestReport;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.platform.NodeReading;

/** Builders of reports, for tests that need only a few of the fields. */
public final class Reports {
    private Reports() {}

    /** Begins the report of a node of site {@code a} that has measured nothing and runs nothing. */
    public static NodeBuilder node(String name) {
        return new NodeBuilder(name);
    }

    /** Begins the entry of an idle process of root that runs on {@code node}. The process is at home by default. */
    public static HomeBuilder home(String node, int pid) {
        return new HomeBuilder(node, pid);
    }

    /** Builds the report of a node. */
    public static final class NodeBuilder {
        private final String name;
        private long incarnation = 1;
        private long sequence = 1;
        private boolean observer;
        private String address = "";
        private NodeReading reading = NodeReading.NONE;
        private List<HomeReport> homes = List.of();
        private List<GuestReport> guests = List.of();
        private List<Activity> activities = List.of();
        private CpuFeatures cpu = CpuFeatures.NONE;
        private long changes;
        private NodeAvailability availability = NodeAvailability.OPEN;
        private String site = "a";
        private List<String> partners = List.of();
        private double foreignDemand;

        private NodeBuilder(String name) {
            this.name = name;
        }

        public NodeBuilder incarnation(long value) {
            incarnation = value;
            return this;
        }

        public NodeBuilder sequence(long value) {
            sequence = value;
            return this;
        }

        public NodeBuilder observer(boolean value) {
            observer = value;
            return this;
        }

        public NodeBuilder address(String value) {
            address = value;
            return this;
        }

        public NodeBuilder reading(NodeReading value) {
            reading = value;
            return this;
        }

        public NodeBuilder homes(List<HomeReport> value) {
            homes = value;
            return this;
        }

        public NodeBuilder guests(List<GuestReport> value) {
            guests = value;
            return this;
        }

        public NodeBuilder activities(List<Activity> value) {
            activities = value;
            return this;
        }

        public NodeBuilder cpu(CpuFeatures value) {
            cpu = value;
            return this;
        }

        public NodeBuilder changes(long value) {
            changes = value;
            return this;
        }

        public NodeBuilder availability(NodeAvailability value) {
            availability = value;
            return this;
        }

        public NodeBuilder site(String value) {
            site = value;
            return this;
        }

        public NodeBuilder partners(List<String> value) {
            partners = value;
            return this;
        }

        public NodeBuilder foreignDemand(double value) {
            foreignDemand = value;
            return this;
        }

        public NodeReport build() {
            return new NodeReport(
                    name,
                    incarnation,
                    sequence,
                    observer,
                    address,
                    reading,
                    homes,
                    guests,
                    activities,
                    0,
                    cpu,
                    changes,
                    availability,
                    List.of(),
                    site,
                    partners,
                    foreignDemand);
        }
    }

    /** Builds the entry of a process in the report of its home node. */
    public static final class HomeBuilder {
        private final String node;
        private final int pid;
        private int uid;
        private String command = "sh";
        private Residency residency = Residency.AT_HOME;
        private double demand;
        private double cpuPercent;
        private double cpuSeconds;
        private int homecomings;
        private long aliveMillis;
        private Optional<String> homecomingCause = Optional.empty();
        private ProcessTerms terms = ProcessTerms.DEFAULT;

        private HomeBuilder(String node, int pid) {
            this.node = node;
            this.pid = pid;
        }

        public HomeBuilder uid(int value) {
            uid = value;
            return this;
        }

        public HomeBuilder command(String value) {
            command = value;
            return this;
        }

        public HomeBuilder residency(Residency value) {
            residency = value;
            return this;
        }

        public HomeBuilder demand(double value) {
            demand = value;
            return this;
        }

        public HomeBuilder cpuPercent(double value) {
            cpuPercent = value;
            return this;
        }

        public HomeBuilder cpuSeconds(double value) {
            cpuSeconds = value;
            return this;
        }

        public HomeBuilder aliveMillis(long value) {
            aliveMillis = value;
            return this;
        }

        public HomeBuilder homecomings(int value) {
            homecomings = value;
            return this;
        }

        public HomeBuilder homecomingCause(Optional<String> value) {
            homecomingCause = value;
            return this;
        }

        public HomeBuilder terms(ProcessTerms value) {
            terms = value;
            return this;
        }

        public HomeReport build() {
            return new HomeReport(
                    pid,
                    uid,
                    "user " + uid,
                    command,
                    node,
                    residency,
                    0,
                    1,
                    cpuPercent,
                    demand,
                    cpuSeconds,
                    0,
                    aliveMillis,
                    0,
                    0,
                    homecomings,
                    homecomingCause,
                    Optional.empty(),
                    terms);
        }
    }
}
