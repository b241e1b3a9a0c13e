package dev.corrosion.spring.listener;

/** Where a {@link CorrosionListener} with {@link Delivery#ONE_INSTANCE} begins when the cluster has never run it. */
public enum StartFrom {

    /** Each row that the result already has is delivered as an INSERT. */
    EXISTING_ROWS,

    /** The rows that the result already has count as handled. Their later changes are delivered. */
    NOW
}
