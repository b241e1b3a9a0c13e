package dev.corrosion.spring.jpa;

import dev.corrosion.jdbc.DataSources;
import javax.sql.DataSource;
import org.hibernate.engine.jdbc.connections.spi.ConnectionProvider;
import org.hibernate.engine.jdbc.spi.JdbcServices;
import org.hibernate.service.ServiceRegistry;

/** Tells the persistence units on the DataSource of a node from those on other databases. */
final class PersistenceUnits {

    private PersistenceUnits() {}

    static boolean isOnNode(ServiceRegistry services) {
        String driver = services.requireService(JdbcServices.class)
                .getExtractedMetaDataSupport()
                .getDriver();
        if (driver != null) {
            return driver.equals(DataSources.DRIVER_NAME);
        }
        // The application has forbidden Hibernate to read the metadata.
        ConnectionProvider connections = services.getService(ConnectionProvider.class);
        return connections != null
                && connections.isUnwrappableAs(DataSource.class)
                && DataSources.isOfNode(connections.unwrap(DataSource.class));
    }
}
