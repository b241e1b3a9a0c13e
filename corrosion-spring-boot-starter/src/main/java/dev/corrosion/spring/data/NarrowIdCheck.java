package dev.corrosion.spring.data;

import dev.corrosion.spring.internal.UnusableIdsException;
import dev.corrosion.sql.PlainSql;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.ResolvableType;
import org.springframework.data.domain.Persistable;
import org.springframework.data.jdbc.core.JdbcAggregateOperations;
import org.springframework.data.jdbc.repository.support.JdbcRepositoryFactoryBean;
import org.springframework.data.relational.core.mapping.RelationalPersistentEntity;
import org.springframework.data.relational.core.mapping.RelationalPersistentProperty;
import org.springframework.data.relational.core.mapping.event.BeforeConvertCallback;
import org.springframework.jdbc.core.ConnectionCallback;

/**
 * Refuses the entities of Spring Data JDBC whose generated id is too narrow for the keys of a node.
 *
 * <p>No annotation says that an id is generated. It counts as such if its repository has no other way to insert an
 * entity. In all other cases, Spring fails the save whose key does not fit.
 */
public final class NarrowIdCheck implements SmartInitializingSingleton {

    private static final String HAS_GENERATED_KEY = """
            SELECT count(*) = 1 AND min(upper(c.type) = 'INTEGER' AND NOT t.wr)
            FROM pragma_table_list(?) AS t, pragma_table_info(t.name) AS c WHERE c.pk > 0""";

    private final ConfigurableListableBeanFactory beans;

    /** Creates a check of the repositories among these beans. */
    public NarrowIdCheck(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public void afterSingletonsInstantiated() {
        List<String> faults = new ArrayList<>();
        for (JdbcAggregateOperations database : created(JdbcAggregateOperations.class)) {
            if (database.getDataAccessStrategy().getDialect() instanceof DialectWithoutUpsert) {
                check(database, faults);
            }
        }
        if (!faults.isEmpty()) {
            throw new UnusableIdsException(faults);
        }
    }

    private void check(JdbcAggregateOperations database, List<String> faults) {
        for (JdbcRepositoryFactoryBean<?, ?, ?> repository : created(JdbcRepositoryFactoryBean.class)) {
            if (repository.getRepositoryInformation().getCrudMethods().hasSaveMethod()
                    && repository.getPersistentEntity() instanceof RelationalPersistentEntity<?> entity) {
                RelationalPersistentProperty id = entity.getIdProperty();
                if (id != null
                        && UnusableIdsException.isNarrow(id.getType())
                        && !mayAssignIds(entity)
                        && hasGeneratedKey(database, entity)) {
                    faults.add(UnusableIdsException.narrow(entity.getName() + "." + id.getName(), id.getType()));
                }
            }
        }
    }

    /** Leaves lazy beans as they are. */
    private <T> List<T> created(Class<T> type) {
        return Stream.of(beans.getSingletonNames())
                .map(beans::getSingleton)
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    private boolean mayAssignIds(RelationalPersistentEntity<?> entity) {
        return entity.hasVersionProperty()
                || Persistable.class.isAssignableFrom(entity.getType())
                || Stream.of(beans.getBeanNamesForType(BeforeConvertCallback.class))
                        .anyMatch(callback -> isCallbackOfApplicationFor(callback, entity.getType()));
    }

    private boolean isCallbackOfApplicationFor(String name, Class<?> entity) {
        if (!beans.containsBeanDefinition(name)) {
            return true;
        }
        ResolvableType type = beans.getMergedBeanDefinition(name).getResolvableType();
        Class<?> declared = type.toClass();
        boolean isOfSpring = !declared.isInterface() && declared.getName().startsWith("org.springframework.");
        return !isOfSpring
                && type.as(BeforeConvertCallback.class).getGeneric().toClass().isAssignableFrom(entity);
    }

    private static boolean hasGeneratedKey(JdbcAggregateOperations database, RelationalPersistentEntity<?> entity) {
        return Boolean.TRUE.equals(database.getDataAccessStrategy()
                .getJdbcOperations()
                .getJdbcOperations()
                .execute((ConnectionCallback<Boolean>) connection -> PlainSql.number(
                                connection,
                                HAS_GENERATED_KEY,
                                entity.getTableName().getReference())
                        != 0));
    }
}
