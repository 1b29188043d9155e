package org.fulcrum.runtime.home;

import java.util.Map;
import org.fulcrum.runtime.linux.deputy.DeputyParking.Deputy;
import org.fulcrum.runtime.linux.deputy.SettingsWatch;

/**
 * The home node's knowledge about a deputy, which stays valid when the body moves to another host.
 *
 * @param deputy the process and its mirrors
 * @param store the last result of each thread
 * @param descriptors this runtime's copies of the deputy's descriptors
 * @param readiness watches the descriptors of polls that have found nothing
 * @param signalfdSignals the signals that signalfds read
 * @param privateOffsets the open files that no other process has
 * @param files identifies and protects the files that the program maps
 * @param settings receives the program's own changes to its limits and threads
 */
record DeputyState(
        Deputy deputy,
        ResultStore store,
        BorrowedDescriptors descriptors,
        Readiness readiness,
        SignalfdSignals signalfdSignals,
        PrivateOffsets privateOffsets,
        FileServices files,
        SettingsWatch settings)
        implements AutoCloseable {

    /**
     * Creates the state, which owns the store from now on.
     *
     * @param signalMasks signals that each signalfd of the deputy reads, by descriptor number
     */
    static DeputyState of(
            Deputy deputy,
            Map<Integer, Long> signalMasks,
            ResultStore store,
            FileServices files,
            SettingsWatch settings) {
        Readiness readiness = new Readiness();
        return new DeputyState(
                deputy,
                store,
                new BorrowedDescriptors(deputy.pidfd(), deputy.mirrors()),
                readiness,
                new SignalfdSignals(deputy, readiness, signalMasks),
                new PrivateOffsets(deputy.mirrors().pid(), store),
                files,
                settings);
    }

    @Override
    public void close() {
        descriptors.close();
        signalfdSignals.close();
        readiness.close();
        store.close();
    }
}
