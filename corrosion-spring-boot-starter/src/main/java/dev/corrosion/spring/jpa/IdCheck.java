package dev.corrosion.spring.jpa;

import dev.corrosion.spring.internal.UnusableIdsException;
import java.util.ArrayList;
import java.util.List;
import org.hibernate.boot.Metadata;
import org.hibernate.boot.model.relational.SqlStringGenerationContext;
import org.hibernate.boot.spi.BootstrapContext;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.generator.Generator;
import org.hibernate.id.IncrementGenerator;
import org.hibernate.id.PersistentIdentifierGenerator;
import org.hibernate.integrator.spi.Integrator;
import org.hibernate.mapping.Collection;
import org.hibernate.mapping.Component;
import org.hibernate.mapping.GeneratorSettings;
import org.hibernate.mapping.IdentifierCollection;
import org.hibernate.mapping.PersistentClass;
import org.hibernate.mapping.Property;
import org.hibernate.mapping.RootClass;
import org.hibernate.mapping.SimpleValue;
import org.hibernate.mapping.Value;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the generated ids that cannot work in a cluster: those that count in a table, and those that are too narrow
 * for the keys of a node. Detected by Hibernate; has no effect on other databases.
 *
 * <p>This runs when Envers has added its entities, and before a validation of the schema asks for a generator's table.
 */
public final class IdCheck implements Integrator {

    private static final String COUNTS = " counts in a table, from which two nodes would take the same ids. ";

    private static final String ENVERS =
            "The revision entity of Envers has an int as its number, which is too small for"
                    + " the keys that a node generates. Declare a @RevisionEntity of your own that extends no class of Envers,"
                    + " with the fields \"@Id @GeneratedValue @RevisionNumber long rev\" and \"@RevisionTimestamp long revtstmp\".";

    /** Creates a check. Called by Hibernate. */
    public IdCheck() {}

    @Override
    public void integrate(Metadata metadata, BootstrapContext bootstrap, SessionFactoryImplementor sessions) {
        if (!PersistenceUnits.isOnNode(bootstrap.getServiceRegistry())) {
            return;
        }
        Faults faults = new Faults(sessions);
        for (PersistentClass entity : metadata.getEntityBindings()) {
            if (entity instanceof RootClass root) {
                faults.check(root, root.getIdentifierProperty(), root.getIdentifier());
            }
        }
        metadata.getCollectionBindings().forEach(faults::check);
        if (!faults.found.isEmpty()) {
            throw new UnusableIdsException(faults.found);
        }
    }

    private static boolean counts(@Nullable Generator generator) {
        return generator instanceof PersistentIdentifierGenerator || generator instanceof IncrementGenerator;
    }

    private static boolean isOfEnvers(@Nullable Class<?> type) {
        return type != null && (type.getName().startsWith("org.hibernate.envers.") || isOfEnvers(type.getSuperclass()));
    }

    /** Creates the generators of one persistence unit, since only these tell how an id is mapped. */
    private static final class Faults implements GeneratorSettings {

        private final SessionFactoryImplementor sessions;
        private final List<String> found = new ArrayList<>();

        Faults(SessionFactoryImplementor sessions) {
            this.sessions = sessions;
        }

        void check(RootClass entity, @Nullable Property property, Value id) {
            if (id instanceof Component parts
                    && parts.getCustomIdGeneratorCreator().isAssigned()) {
                parts.getProperties().forEach(part -> check(entity, part, part.getValue()));
            } else if (property != null && id instanceof SimpleValue value) {
                String fault = fault(entity, property, value);
                if (fault != null) {
                    found.add(isOfEnvers(entity.getMappedClass()) ? ENVERS : fault);
                }
            }
        }

        private @Nullable String fault(RootClass entity, Property property, SimpleValue id) {
            if (id.getCustomIdGeneratorCreator().isAssigned()) {
                return null;
            }
            Generator generator = id.createGenerator(sessions.getJdbcServices().getDialect(), entity, property, this);
            String name = entity.getEntityName() + "." + property.getName();
            if (counts(generator)) {
                return name + COUNTS + "Write \"@Id @GeneratedValue Long " + property.getName()
                        + "\", and remove any @SequenceGenerator, @TableGenerator or @GenericGenerator.";
            }
            Class<?> type = id.getType().getReturnedClass();
            boolean isOfNode = generator instanceof NodeKeys || generator.generatedOnExecution();
            return isOfNode && UnusableIdsException.isNarrow(type) ? UnusableIdsException.narrow(name, type) : null;
        }

        void check(Collection collection) {
            if (collection instanceof IdentifierCollection bag
                    && counts(bag.getIdentifier()
                            .createGenerator(sessions.getJdbcServices().getDialect(), null, null, this))) {
                found.add("The @CollectionId of " + bag.getRole() + COUNTS
                        + "Give it a generator of UUIDs, or make the elements entities.");
            }
        }

        @Override
        public @Nullable String getDefaultCatalog() {
            return sessions.getSessionFactoryOptions().getDefaultCatalog();
        }

        @Override
        public @Nullable String getDefaultSchema() {
            return sessions.getSessionFactoryOptions().getDefaultSchema();
        }

        @Override
        public SqlStringGenerationContext getSqlStringGenerationContext() {
            return sessions.getSqlStringGenerationContext();
        }
    }
}
