package dev.corrosion.spring.autoconfigure;

import dev.corrosion.Internal;

/** Marks the bean that exists if the application imports its configuration from the table {@code config}. */
@Internal
public interface ImportedConfig {}
