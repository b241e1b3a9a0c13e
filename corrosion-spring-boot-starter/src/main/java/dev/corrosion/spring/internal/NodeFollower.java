package dev.corrosion.spring.internal;

import org.springframework.context.SmartLifecycle;

/** A bean of Corrosion that stops before the node is reopened, and starts afterwards. */
public interface NodeFollower extends SmartLifecycle {}
