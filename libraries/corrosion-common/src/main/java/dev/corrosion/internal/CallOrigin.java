package dev.corrosion.internal;

/** Who gives a statement to a node. */
public enum CallOrigin {
    /** Tracing agents record its statements. They wait until the node has the data, and until an agent has the client's writes. */
    APPLICATION,

    /**
     * One of Corrosion's modules. Its statements are not traced, since an agent would begin a trace for each one outside a request.
     * They do not wait, since the node needs some of them to get its data, and the module must follow the cluster after a lost write.
     */
    MODULE,

    /** A lookup of services whose query may read the application's tables. It is a module to a node, and the application to a client. */
    LOOKUP
}
