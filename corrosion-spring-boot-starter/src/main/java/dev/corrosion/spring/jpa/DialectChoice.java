package dev.corrosion.spring.jpa;

import dev.corrosion.jdbc.DataSources;
import java.util.Map;
import java.util.Set;
import org.hibernate.boot.registry.StandardServiceInitiator;
import org.hibernate.boot.registry.StandardServiceRegistryBuilder;
import org.hibernate.cfg.JdbcSettings;
import org.hibernate.dialect.Dialect;
import org.hibernate.engine.jdbc.dialect.internal.DialectFactoryImpl;
import org.hibernate.engine.jdbc.dialect.spi.DialectFactory;
import org.hibernate.engine.jdbc.dialect.spi.DialectResolutionInfo;
import org.hibernate.engine.jdbc.dialect.spi.DialectResolutionInfoSource;
import org.hibernate.service.spi.ServiceContributor;
import org.hibernate.service.spi.ServiceRegistryImplementor;
import org.jspecify.annotations.Nullable;

/**
 * Gives the DataSource of a node its dialect, unless the application names one of its own. A {@code DialectResolver}
 * would not do: it is not asked if a setting names the community's dialect for SQLite, whose resolver may also come first.
 * Detected by Hibernate; has no effect on other databases.
 */
public final class DialectChoice implements ServiceContributor, StandardServiceInitiator<DialectFactory> {

    private static final Set<String> REPLACED = Set.of("", "SQLite", "org.hibernate.community.dialect.SQLiteDialect");

    /** Creates a contributor. Called by Hibernate. */
    public DialectChoice() {}

    @Override
    public void contribute(StandardServiceRegistryBuilder services) {
        services.addInitiator(this);
    }

    @Override
    public Class<DialectFactory> getServiceInitiated() {
        return DialectFactory.class;
    }

    @Override
    public DialectFactory initiateService(Map<String, Object> settings, ServiceRegistryImplementor registry) {
        return new Factory();
    }

    private static final class Factory extends DialectFactoryImpl {
        private static final long serialVersionUID = 1;

        @Override
        public Dialect buildDialect(Map<String, Object> settings, @Nullable DialectResolutionInfoSource source) {
            if (source != null && REPLACED.contains(name(settings.get(JdbcSettings.DIALECT)))) {
                DialectResolutionInfo database = source.getDialectResolutionInfo();
                if (DataSources.DRIVER_NAME.equals(database.getDriverName())) {
                    return new CorrosionDialect(database);
                }
            }
            return super.buildDialect(settings, source);
        }

        private static String name(@Nullable Object setting) {
            if (setting == null || setting instanceof String) {
                return setting == null ? "" : setting.toString().strip();
            }
            return (setting instanceof Class<?> type ? type : setting.getClass()).getName();
        }
    }
}
