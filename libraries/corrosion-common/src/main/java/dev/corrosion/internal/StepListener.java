package dev.corrosion.internal;

/**
 * In the context of a subscriber, under this class, beside a {@link DeliveryScheduler} that runs tasks at once. It is run whenever each
 * {@code ModuleQuery} of that subscriber has reached the same commit.
 */
public interface StepListener extends Runnable {}
