package dev.corrosion.discovery.eureka;

import java.util.Comparator;

/**
 * A row of the catalogue as an instance of Eureka.
 *
 * @param key value of {@code instance_id}
 * @param node the node that owns the row, and times its lease
 */
record Registration(
        Instance instance, Origin origin, State state, String key, String node, long registered, long updated) {

    /** Among several rows of an instance, the greatest one counts. All nodes choose the same. */
    static final Comparator<Registration> PRECEDENCE = Comparator.<Registration, Boolean>comparing(
                    row -> row.state != State.EXPIRED)
            .thenComparing(row -> row.origin != Origin.OTHER)
            .thenComparingLong(row -> row.instance.dirty())
            .thenComparing(row -> row.origin == Origin.CLIENT)
            .thenComparingLong(Registration::updated)
            .thenComparing(Registration::key);

    enum Origin {
        /** A client has registered it through Eureka's API. */
        CLIENT,
        /** The bridge has copied it from a Eureka server. */
        COPY,
        /** It was registered in another way, such as by the starter. */
        OTHER
    }

    enum State {
        /** The row is as its owner has written it. */
        INTACT,
        /** The row was changed by SQL, or by concurrent writes. */
        ALTERED,
        /** Another node has marked it, since its owner has been absent for the duration of the lease. */
        EXPIRED
    }

    Instance.Name name() {
        return instance.name();
    }
}
