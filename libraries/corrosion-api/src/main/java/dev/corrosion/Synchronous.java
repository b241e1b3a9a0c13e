package dev.corrosion;

/** Which of the last writes survive a power failure or a crash of the operating system. */
public enum Synchronous {

    /**
     * The file stays intact, but the last transactions before the failure may be lost here. A crash of the process
     * alone loses nothing. If other nodes have received what was lost, the node detects that and takes a new identity.
     */
    NORMAL,

    /** Every COMMIT is on disk before the write returns. Nothing acknowledged is lost; every write costs an fsync. */
    FULL
}
