package dev.corrosion;

/** Which of the last writes survive a power failure or a crash of the operating system. */
public enum Synchronous {

    /**
     * A write returns after its commit, and is flushed in the background. The file stays intact, but the last transactions
     * before the failure may be lost, if no other node has seen them. A crash of the process alone loses nothing.
     */
    NORMAL,

    /**
     * A write returns when it is on disk, so none that has returned is lost. Concurrent writes share a flush. Only the
     * registrations of discovery do not wait, since they are written again after a restart.
     */
    FULL
}
