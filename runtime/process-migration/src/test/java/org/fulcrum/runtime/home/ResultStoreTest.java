package org.fulcrum.runtime.home;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.fulcrum.runtime.home.ResultStore.CallState;
import org.fulcrum.runtime.home.ResultStore.Place;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a runtime finds in the file that an earlier runtime has left. */
class ResultStoreTest {
    private static final int SLOT = 3;
    private static final long CALL = 17;

    @TempDir
    private Path directory;

    /** Lets one runtime write and the next runtime read. Returns the state of the call for the next runtime. */
    private CallState stateForNextRuntime(Consumer<Place> write, Consumer<Place> check) throws IOException {
        Path file = directory.resolve("results");
        try (ResultStore store = new ResultStore(file, SLOT + 1)) {
            write.accept(store.placeOf(SLOT));
        }
        try (ResultStore store = new ResultStore(file, SLOT + 1)) {
            check.accept(store.placeOf(SLOT));
            assertEquals(CallState.NEW, store.placeOf(SLOT).stateOf(CALL + 1));
            assertEquals(CallState.NEW, store.placeOf(SLOT - 1).stateOf(CALL));
            return store.placeOf(SLOT).stateOf(CALL);
        }
    }

    @Test
    void nextRuntimeKnowsThatDescriptorsMayWaitInASocket() throws IOException {
        Path file = directory.resolve("results");
        try (ResultStore store = new ResultStore(file, SLOT + 1)) {
            assertFalse(store.hasHiddenSharing());
            new PrivateOffsets(1, store).markAllShared();
        }
        try (ResultStore store = new ResultStore(file, SLOT + 1)) {
            assertTrue(store.hasHiddenSharing());
        }
    }

    @Test
    void begunCallIsRecognized() throws IOException {
        assertEquals(
                CallState.BEGUN,
                stateForNextRuntime(
                        place -> {
                            place.begin(CALL, 4_000);
                        },
                        place -> assertEquals(4_000, place.position())));
    }

    @Test
    void callLeftToMirrorCountsAsNew() throws IOException {
        assertEquals(
                CallState.NEW,
                stateForNextRuntime(
                        place -> {
                            place.begin(CALL, 0);
                            place.abandon();
                        },
                        place -> {}));
    }

    @Test
    void storedResultIsFound() throws IOException {
        assertEquals(
                CallState.DONE,
                stateForNextRuntime(
                        place -> {
                            place.begin(CALL, 0);
                            place.frame().putLong(40, 4711);
                            place.markDone(48);
                        },
                        place -> {
                            assertEquals(48, place.length());
                            assertEquals(4711, place.frame().getLong(40));
                        }));
    }

    /** The store does not contain the bytes of such a read, only their position in the file that was read. */
    @Test
    void readIsFoundByItsFilePosition() throws IOException {
        assertEquals(
                CallState.DONE_IN_FILE,
                stateForNextRuntime(
                        place -> {
                            place.begin(CALL, 1L << 40);
                            place.markDoneInFile(65_536);
                        },
                        place -> {
                            assertEquals(1L << 40, place.position());
                            assertEquals(65_536, place.length());
                        }));
    }
}
