package dev.corrosion.internal;

/**
 * In the context of a subscriber, under this class, beside a {@link DeliveryScheduler} that runs tasks at once. It is run whenever all
 * fixed queries of that subscriber have reached the same commit.
 */
public interface StepListener extends Runnable {}
