package dev.corrosion.delivery;

import java.util.concurrent.CompletionStage;

/** Handles the rows that are delivered to this instance. */
@FunctionalInterface
public interface DeliveryHandler {

    /**
     * Handles a row without blocking. It counts as handled when the stage completes, and is delivered again if the stage
     * fails.
     */
    CompletionStage<?> handle(RowDelivery delivery);
}
