package dev.corrosion.spring.internal;

import org.springframework.core.env.ConfigurableEnvironment;

/** A bean that examines a change of the table {@code config} before it is applied, beyond what binding finds. */
public interface ConfigurationCheck {

    /** Throws an exception if the application cannot work with this environment. Changes nothing. */
    void check(ConfigurableEnvironment candidate);
}
