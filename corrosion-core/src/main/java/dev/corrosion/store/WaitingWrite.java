package dev.corrosion.store;

/** Kind of work that waits for the writer. */
public enum WaitingWrite {

    /** A local write that is not {@link WriteTask#isInteractive interactive}. */
    SINGLE,

    /** An interactive local transaction. */
    TRANSACTION,

    /** Changes of other nodes. */
    RECEIVED
}
