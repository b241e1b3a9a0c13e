package dev.corrosion.spring.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.Internal;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.actuate.CorrosionEndpoint;
import dev.corrosion.spring.actuate.DatabasesEndpoint;
import dev.corrosion.spring.autoconfigure.databases.DatabaseBackups;
import dev.corrosion.spring.backup.BackupSchedule;
import dev.corrosion.spring.internal.Databases;
import java.util.HashMap;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/** Auto-configuration of the actuator endpoint {@code corrosion}. */
@AutoConfiguration(after = CorrosionAutoConfiguration.class)
@ConditionalOnClass(ConditionalOnAvailableEndpoint.class)
@ConditionalOnBean(Corrosion.class)
@Internal
public final class CorrosionEndpointAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnAvailableEndpoint(CorrosionEndpoint.class)
    CorrosionEndpoint corrosionEndpoint(
            Corrosion corrosion, ObjectProvider<CorrosionDatabases> databases, ObjectProvider<BackupSchedule> backups) {
        return new CorrosionEndpoint(Databases.global(corrosion, databases), backups.getIfAvailable());
    }

    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnBean(CorrosionDatabases.class)
    @ConditionalOnAvailableEndpoint(DatabasesEndpoint.class)
    DatabasesEndpoint corrosionDatabasesEndpoint(
            CorrosionDatabases databases, ObjectProvider<DatabaseBackups> backups) {
        DatabaseBackups schedules = backups.getIfAvailable();
        Map<String, CorrosionEndpoint> endpoints = new HashMap<>();
        databases
                .named()
                .forEach((name, corrosion) -> endpoints.put(
                        name, new CorrosionEndpoint(corrosion, schedules == null ? null : schedules.of(name))));
        return new DatabasesEndpoint(endpoints);
    }
}
