package org.fulcrum.runtime;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.io.File;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.image.NumberedCodec;
import org.fulcrum.runtime.work.NodeClock;
import org.fulcrum.runtime.work.SystemWork;
import org.slf4j.Logger;
import org.slf4j.Marker;

/** Checks those rules for dependencies that the borders of the modules do not enforce. */
@AnalyzeClasses(
        packages = {"org.fulcrum.runtime", "org.fulcrum.postal"},
        importOptions = DoNotIncludeTests.class)
class ArchitectureTest {
    private static final String ALL_PACKAGES = "org.fulcrum..";
    private static final String RUNTIME = "org.fulcrum.runtime.";

    /** The packages that make a daemon and its commands out of the engines and the control plane. */
    private static final String[] DAEMON = Stream.of(
                    "node", "cli", "jobmanager", "reboot", "slurm", "archive", "member")
            .map(name -> RUNTIME + name + "..")
            .toArray(String[]::new);

    @ArchTest
    static final ArchRule RULES_AND_MESSAGES_DO_NOT_USE_THE_DAEMON = noClasses()
            .that()
            .resideInAnyPackage(RUNTIME + "cluster..", RUNTIME + "scheduling..", RUNTIME + "lifecycle..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(DAEMON)
            .because("the control plane and the rules must run without a node");

    @ArchTest
    static final ArchRule PACKAGE_TREES_HAVE_NO_CYCLES =
            slices().matching(RUNTIME + "(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule CORE_USES_NO_IO = classes()
            .that()
            .resideInAnyPackage(RUNTIME + "core..", RUNTIME + "input")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java.lang..",
                    "java.util..",
                    "java.time..",
                    "java.math..",
                    "org.jspecify..",
                    RUNTIME + "core..",
                    RUNTIME + "api.mpi",
                    RUNTIME + "api.unit",
                    RUNTIME + "input")
            .because("core does no I/O, so the simulator can repeat its decisions exactly from a seed");

    @ArchTest
    static final ArchRule CORE_STARTS_NO_THREADS = noClasses()
            .that()
            .resideInAPackage(RUNTIME + "core..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("java.util.concurrent..")
            .orShould()
            .dependOnClassesThat()
            .areAssignableTo(Thread.class)
            .because("the caller of core provides time, threads and random numbers");

    @ArchTest
    static final ArchRule LIFECYCLE_USES_ONLY_ITS_PORTS = noClasses()
            .that()
            .resideInAPackage(RUNTIME + "lifecycle..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("java.nio..", "java.net..", RUNTIME + "linux..")
            .orShould()
            .dependOnClassesThat()
            .belongToAnyOf(File.class, System.class, Thread.class, LockSupport.class, Executors.class, SystemWork.class)
            .orShould()
            .callMethod(Instant.class, "now")
            .orShould()
            .callMethod(NodeClock.class, "sleep", Duration.class)
            .because("the simulation runs the real controller under virtual time");

    @ArchTest
    static final ArchRule REQUEUE_STARTS_NO_THREADS = noClasses()
            .that()
            .resideInAPackage(RUNTIME + "slurm.requeue..")
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(Thread.class, Executors.class, SystemWork.class)
            .because("the controller starts all steps of a job");

    @ArchTest
    static final ArchRule SIMULATOR_USES_ONLY_CORE = classes()
            .that()
            .resideInAPackage(RUNTIME + "sim..")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("java..", "org.jspecify..", RUNTIME + "core..", RUNTIME + "input..", RUNTIME + "sim..")
            .because("the simulator makes the same decisions as real nodes, but needs no other part of them");

    @ArchTest
    static final ArchRule ABI_USES_NO_OTHER_PACKAGE = classes()
            .that()
            .resideInAPackage(RUNTIME + "abi..")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("java..", "org.jspecify..", RUNTIME + "abi..")
            .because("abi contains only numbers and layouts, so tests can use it without a kernel");

    @ArchTest
    static final ArchRule PLATFORM_DOES_NOT_USE_ITS_IMPLEMENTATION = noClasses()
            .that()
            .resideInAPackage(RUNTIME + "platform..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(RUNTIME + "linux..")
            .because("the interfaces of platform must not depend on their implementations");

    @ArchTest
    static final ArchRule ONLY_LINUX_USES_JNA = noClasses()
            .that()
            .resideInAPackage(ALL_PACKAGES)
            .and()
            .resideOutsideOfPackage(RUNTIME + "linux..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("com.sun.jna..")
            .because("all other code makes its system calls through Kernel and NativeMemory");

    @ArchTest
    static final ArchRule ROOT_USES_ONLY_TRUSTED_PATHS = classes()
            .that()
            .resideInAPackage(RUNTIME + ".")
            .should(new TrustedPaths("src/main/java", TrustedPaths.readList()))
            .because("a path that a user can influence needs a UserAgent or a PinnedFile");

    @ArchTest
    static final ArchRule ONLY_CLUSTER_USES_JGROUPS_AND_KRYO = noClasses()
            .that()
            .resideInAPackage(ALL_PACKAGES)
            .and()
            .resideOutsideOfPackage(RUNTIME + "cluster..")
            .and()
            .doNotBelongToAnyOf(NumberedCodec.class)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.jgroups..", "com.esotericsoftware..")
            .because("the transport and the codec of the control plane can then change without other changes");

    @ArchTest
    static final ArchRule ONLY_THE_DAEMON_USES_PICOCLI_AND_GSON = noClasses()
            .that()
            .resideInAPackage(ALL_PACKAGES)
            .and()
            .resideOutsideOfPackages(DAEMON)
            .and()
            .resideOutsideOfPackage(RUNTIME + "cluster.json")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("picocli..", "com.google.gson..")
            .because("only these packages handle commands, requests and their JSON");

    @ArchTest
    static final ArchRule SAVING_A_JOB_DOES_NOT_KNOW_ITS_DESTINATION = noClasses()
            .that()
            .resideInAPackage(RUNTIME + "job..")
            .and()
            .resideOutsideOfPackages(
                    RUNTIME + "job.barrier..",
                    RUNTIME + "job.increment..",
                    RUNTIME + "job.move..",
                    RUNTIME + "job.records..",
                    RUNTIME + "job.service..",
                    RUNTIME + "job.store..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    RUNTIME + "job.increment..",
                    RUNTIME + "job.move..",
                    RUNTIME + "job.records..",
                    RUNTIME + "job.service..",
                    RUNTIME + "job.store..",
                    RUNTIME + "core.residency..")
            .because(
                    "a frozen job writes an image, and a builder reads one, without a second node and without a commit");

    @ArchTest
    static final ArchRule JOBS_DO_NOT_KNOW_SLURM = noClasses()
            .that()
            .resideInAPackage(RUNTIME + "job..")
            .and()
            .doNotBelongToAnyOf(Job.class)
            .should()
            .callMethod(Job.class, "isOfSlurm")
            .orShould()
            .callMethod(Job.class, "slurmId")
            .because("a batch system takes part through JobParticipant");

    @ArchTest
    static final ArchRule KINDS_OF_STATE_DO_NOT_KNOW_THE_IMAGE = noClasses()
            .that()
            .resideInAnyPackage(RUNTIME + "job.holding..", RUNTIME + "job.ipc..", RUNTIME + "job.family..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(RUNTIME + "job.examination..", RUNTIME + "job.image..", RUNTIME + "job.copy..")
            .because("each kind has its record, its check, its reading and its rebuilding, and nothing else");

    @ArchTest
    static final ArchRule CLUSTER_DOES_NOT_USE_LINUX_OR_ENGINE = noClasses()
            .that()
            .resideInAPackage(RUNTIME + "cluster..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    RUNTIME + "linux..",
                    RUNTIME + "home..",
                    RUNTIME + "guest..",
                    RUNTIME + "move",
                    RUNTIME + "move.steps..")
            .because("control messages carry the records of moves, but depend on neither their steps nor the kernel");

    @ArchTest
    static final ArchRule ONLY_THE_DAEMON_PRINTS_TO_STANDARD_OUTPUT = noClasses()
            .that()
            .resideInAPackage(ALL_PACKAGES)
            .and()
            .resideOutsideOfPackages(DAEMON)
            .should()
            .accessField(System.class, "out")
            .orShould()
            .accessField(System.class, "err")
            .because("only commands write to standard output; all other code writes to the log");

    @ArchTest
    static final ArchRule CONSTANTS_OF_THE_KERNEL_ARE_IN_ABI = noFields()
            .that()
            .areDeclaredInClassesThat()
            .resideOutsideOfPackages(RUNTIME + "abi..", RUNTIME + "core..", "org.fulcrum.postal..")
            .should()
            .haveNameMatching("PAGE(_BYTES)?|AT_FDCWD|(O|MADV|MCL|MFD|MSG|AF|SO|SOL|SOCK|TCP|PR|FUTEX)_[A-Z_]+")
            .because("a number of the kernel is declared once");

    @ArchTest
    static final ArchRule LINUX_DOES_NOT_USE_MEASUREMENTS = noClasses()
            .that()
            .resideInAPackage(RUNTIME + "linux..")
            .and()
            .resideOutsideOfPackage(RUNTIME + "linux.measure..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage(RUNTIME + "linux.measure..")
            .because("moves must not depend on what a node measures for its reports");

    @ArchTest
    static final ArchRule LOG_ENTRIES_HAVE_AN_EVENT_NAME = noClasses()
            .that()
            .resideInAPackage(RUNTIME + ".")
            .should()
            .callMethodWhere(DescribedPredicate.describe(
                    "the call logs at level info or above without a marker",
                    call -> call.getTargetOwner().isEquivalentTo(Logger.class)
                            && call.getName().matches("info|warn|error")
                            && !call.getTarget()
                                    .getRawParameterTypes()
                                    .getFirst()
                                    .isEquivalentTo(Marker.class)))
            .because("administrators find entries by the names in LogEvent");

    @ArchTest
    static final ArchRule ONLY_METRICS_USES_MICROMETER = noClasses()
            .that()
            .resideOutsideOfPackage(RUNTIME + "node.metrics..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.micrometer..", "io.prometheus..")
            .because("a node without metrics must not load them, and forwarded calls must not wait for them");
}
