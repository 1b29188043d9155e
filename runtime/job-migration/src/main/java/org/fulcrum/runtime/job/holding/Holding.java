package org.fulcrum.runtime.job.holding;

/**
 * What an open file of a job leads to. Each kind is one record, which also checks and reads the object at the old home
 * ({@link HoldingReader} calls that), and creates it at the new home.
 */
public sealed interface Holding
        permits RegularFile,
                DirectoryListing,
                ProcessFile,
                PipeEnd,
                TerminalEnd,
                SocketEnd,
                PartConnection,
                UnconnectedSocket,
                EventCounter,
                SignalReader,
                TimerReader,
                EventPoll,
                FreedStream,
                RelayedStream,
                PidDescriptor,
                FileWatcher,
                BrokenConnection,
                DatagramClient,
                IdleRing {
    /**
     * Creates the object, and returns a descriptor of the runtime that the builder closes. Returns -1 if each holder
     * gets its descriptor in another way.
     *
     * @param flags access mode and status flags
     */
    int create(int flags, HoldingBuilder job);
}
