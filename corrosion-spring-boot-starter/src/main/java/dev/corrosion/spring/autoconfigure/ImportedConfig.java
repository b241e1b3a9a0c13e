package dev.corrosion.spring.autoconfigure;

import dev.corrosion.Internal;

/** The bean that exists if the application imports its configuration from the table {@code config}. */
@Internal
public interface ImportedConfig {

    /** Returns whether some import is not optional, so that the application must not run without the data. */
    boolean isRequired();
}
