package org.fulcrum.lab.program;

import org.fulcrum.lab.Lab;
import org.fulcrum.lab.SelfMovingScript;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Tests what a program that is away reads about itself in /proc. A final move to n1 fails if the program has come home
 * earlier.
 */
@SecondTier
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.guest")
@Tag("runtime.home")
@Tag("runtime.move")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OwnProcFilesTest {
    private static final String HELPERS = """
            import threading, time
            def read(path):
                with open("/proc/" + path) as file:
                    return file.read()
            def stat(directory, field):
                return read(directory + "/stat").rsplit(")", 1)[1].split()[field - 3]
            def status(directory, key):
                return dict(line.split(":", 1) for line in read(directory + "/status").splitlines())[key].strip()
            def start_thread():
                thread = threading.Thread(target=threading.Event().wait, daemon=True)
                thread.start()
                return thread.native_id
            """;

    private final Lab lab;

    OwnProcFilesTest(Lab lab) {
        this.lab = lab;
    }

    @Test
    void onlyTheReadingThreadIsShownAsRunning() throws Exception {
        SelfMovingScript.run(lab, HELPERS + """
                sleeper = "self/task/%d" % start_thread()
                move("n2")
                for directory in "self", "thread-self", "self/task/%d" % os.getpid():
                    assert stat(directory, 3) == "R", directory
                    assert status(directory, "State") == "R (running)", directory
                while stat(sleeper, 3) != "S" or status(sleeper, "State") != "S (sleeping)":
                    time.sleep(0.01)
                move("n1")
                """);
    }

    @Test
    void fileThatIsReadInPartsShowsOneMoment() throws Exception {
        SelfMovingScript.run(lab, HELPERS + """
                PR_SET_NAME = 15
                def check():
                    libc.prctl(PR_SET_NAME, b"old")
                    file = os.open("/proc/self/status", os.O_RDONLY)
                    text = os.read(file, 6)
                    libc.prctl(PR_SET_NAME, b"a longer name")
                    text += os.read(file, 65536)
                    assert text.startswith(b"Name:\\told\\n"), text
                    start_thread()
                    assert os.read(file, 65536) == b""
                    assert b"a longer name" in os.pread(file, 65536, 0)
                check()
                move("n2")
                check()
                move("n1")
                """);
    }

    @Test
    void memoryPeaksContinueAfterMoves() throws Exception {
        SelfMovingScript.run(lab, HELPERS + """
                def peaks():
                    sizes = [int(status("self", key).split()[0]) for key in ("VmHWM", "VmPeak")]
                    return sizes + [resource.getrusage(resource.RUSAGE_SELF).ru_maxrss]
                def use(mebibytes):
                    with mmap.mmap(-1, mebibytes << 20, mmap.MAP_PRIVATE | mmap.MAP_POPULATE):
                        return [int(status("self", key).split()[0]) - 1024 for key in ("VmRSS", "VmSize", "VmRSS")]
                def check(expected):
                    assert all(now >= before for now, before in zip(peaks(), expected)), (peaks(), expected)
                at_home = use(64)
                move("n2")
                check(at_home)
                assert peaks()[1] < at_home[1] + 32 * 1024, "VmPeak includes memory of the runtime"
                away = use(128)
                move("n3")
                check(away)
                move("n1")
                assert peaks()[2] >= away[2]
                move("n2")
                check(away)
                """);
    }

    @Test
    void onlyThreadsOfTheProgramAreCountedAndListed() throws Exception {
        SelfMovingScript.run(lab, HELPERS + """
                def list_one_by_one():
                    GETDENTS64, NAME = 217, 19
                    directory, entry, names = os.open("/proc/self/task", os.O_RDONLY), ctypes.create_string_buffer(32), []
                    while libc.syscall(GETDENTS64, directory, entry, len(entry)) > 0:
                        names.append(entry.raw[NAME:].split(bytes(1))[0].decode())
                    return names[2:]
                tids = [os.getpid(), start_thread()]
                for node in "n2", "n3", "n1":
                    move(node)
                    tids.append(start_thread())
                    assert stat("self", 20) == status("self", "Threads") == str(len(tids)), node
                    for names in os.listdir("/proc/self/task"), list_one_by_one():
                        assert sorted(map(int, names)) == sorted(tids), (node, names, tids)
                """);
    }

    @Test
    void threadNamesSurviveMoves() throws Exception {
        SelfMovingScript.run(lab, HELPERS + """
                files = ["self/comm", "self/task/%d/comm" % start_thread()]
                def rename(prefix):
                    for i, path in enumerate(files):
                        with open("/proc/" + path, "w") as file:
                            file.write("%s %d " % (prefix, i))
                def check(prefix):
                    names = [read(path)[:-1] for path in files]
                    assert names == ["%s %d " % (prefix, i) for i in range(len(files))], names
                rename("home")
                move("n2")
                check("home")
                files.append("self/task/%d/comm" % start_thread())
                rename("away")
                for node in "n3", "n1", "n2":
                    check("away")
                    move(node)
                check("away")
                """);
    }

    @Test
    void commandLineShowsOverwrittenArguments() throws Exception {
        SelfMovingScript.run(lab, HELPERS + """
                ARG_START = 48
                before = read("self/cmdline")
                move("n2")
                assert read("self/cmdline") == before
                ctypes.memmove(int(stat("self", ARG_START)), b"title", 5)
                for node in "n3", "n1":
                    assert read("self/cmdline") == "title" + before[5:]
                    move(node)
                assert read("self/cmdline") == "title" + before[5:]
                """);
    }

    @Test
    void statusShowsAffinityThatWasSetAway() throws Exception {
        SelfMovingScript.run(lab, HELPERS + """
                move("n2")
                processor = min(os.sched_getaffinity(0))
                os.sched_setaffinity(0, {processor})
                assert status("self", "Cpus_allowed_list") == str(processor)
                move("n1")
                """);
    }
}
