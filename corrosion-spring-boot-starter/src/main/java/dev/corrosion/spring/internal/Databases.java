package dev.corrosion.spring.internal;

import dev.corrosion.Corrosion;
import dev.corrosion.spring.CorrosionDatabases;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;

/** Finds the global database for the modules that need it: the bean of type {@link Corrosion} may be a named one. */
public final class Databases {

    private Databases() {}

    /** Returns the databases of an application, also if it has no named ones. */
    public static CorrosionDatabases of(Corrosion bean, ObjectProvider<CorrosionDatabases> databases) {
        return databases.getIfAvailable(() -> new CorrosionDatabases(bean, Map.of()));
    }

    public static Corrosion global(Corrosion bean, ObjectProvider<CorrosionDatabases> databases) {
        return of(bean, databases).global();
    }
}
