package dev.corrosion.spring.listener;

/**
 * What a {@link CorrosionListener} with {@link Delivery#ONE_INSTANCE} does with old rows. These are the rows that its query already
 * returns when the cluster first runs it under this name, except those that the listener's previous query returns too.
 */
public enum StartFrom {
    /** Each old row is delivered as an INSERT. */
    EXISTING_ROWS,
    /** The old rows count as handled. Their later changes are delivered. */
    NOW,
    /** The application fails to start if there are old rows. */
    UNSPECIFIED
}
