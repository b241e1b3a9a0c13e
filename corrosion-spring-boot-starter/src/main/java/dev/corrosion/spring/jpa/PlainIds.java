package dev.corrosion.spring.jpa;

import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.annotations.IdGeneratorType;
import org.hibernate.boot.ResourceStreamLocator;
import org.hibernate.boot.spi.AdditionalMappingContributions;
import org.hibernate.boot.spi.AdditionalMappingContributor;
import org.hibernate.boot.spi.InFlightMetadataCollector;
import org.hibernate.boot.spi.MetadataBuildingContext;
import org.hibernate.mapping.BasicValue;
import org.hibernate.mapping.Component;
import org.hibernate.mapping.PersistentClass;
import org.hibernate.mapping.Property;
import org.hibernate.mapping.RootClass;

/**
 * Lets the node generate each numeric id that has a plain {@code @GeneratedValue}. Hibernate would count in a table,
 * from which two nodes take the same numbers. Detected by Hibernate; has no effect on other databases.
 *
 * <p>This runs before Hibernate adds that table to the schema that it validates.
 */
public final class PlainIds implements AdditionalMappingContributor {

    /** By name, since Hibernate is going to remove some of them. */
    private static final Set<String> GENERATORS = Set.of(
            "jakarta.persistence.SequenceGenerator",
            "jakarta.persistence.SequenceGenerators",
            "jakarta.persistence.TableGenerator",
            "jakarta.persistence.TableGenerators",
            "org.hibernate.annotations.GenericGenerator",
            "org.hibernate.annotations.GenericGenerators");

    /** Creates a contributor. Called by Hibernate. */
    public PlainIds() {}

    @Override
    public String getContributorName() {
        return "corrosion";
    }

    @Override
    public void contribute(
            AdditionalMappingContributions contributions,
            InFlightMetadataCollector metadata,
            ResourceStreamLocator resources,
            MetadataBuildingContext context) {
        if (!PersistenceUnits.isOnNode(context.getBootstrapContext().getServiceRegistry())) {
            return;
        }
        for (PersistentClass entity : metadata.getEntityBindings()) {
            Class<?> type = entity instanceof RootClass ? entity.getMappedClass() : null;
            if (type != null && entity.getIdentifier() instanceof Component parts) {
                parts.getProperties().forEach(part -> replaceIfPlain(type, part));
            } else if (type != null && entity.hasIdentifierProperty()) {
                replaceIfPlain(type, entity.getIdentifierProperty());
            }
        }
    }

    private static void replaceIfPlain(Class<?> entity, Property property) {
        if (property.getValue() instanceof BasicValue id
                && !id.getCustomIdGeneratorCreator().isAssigned()
                && Number.class.isAssignableFrom(id.getType().getReturnedClass())
                && isPlain(entity, property.getName())) {
            id.setCustomIdGeneratorCreator(creation -> new NodeKeys(id.resolve().getDomainJavaType()));
        }
    }

    private static boolean isPlain(Class<?> entity, String property) {
        for (Class<?> declaring = entity; declaring != null; declaring = declaring.getSuperclass()) {
            for (AnnotatedElement member : members(declaring, property)) {
                GeneratedValue generated = member.getAnnotation(GeneratedValue.class);
                if (generated != null) {
                    return generated.strategy() == GenerationType.AUTO
                            && generated.generator().isBlank()
                            // Hibernate takes a generator from any of these places, even if the id does not name it.
                            && Stream.of(member, entity, declaring, declaring.getPackage())
                                    .flatMap(place -> Stream.of(place.getAnnotations()))
                                    .noneMatch(PlainIds::declaresGenerator);
                }
            }
        }
        return false;
    }

    /** Returns the field and the getter of a property, as far as a class declares them. */
    private static List<AnnotatedElement> members(Class<?> type, String property) {
        return Stream.<AnnotatedElement>concat(
                        Stream.of(type.getDeclaredFields())
                                .filter(field -> field.getName().equals(property)),
                        Stream.of(type.getDeclaredMethods())
                                .filter(method -> method.getName().equalsIgnoreCase("get" + property)))
                .toList();
    }

    private static boolean declaresGenerator(Annotation annotation) {
        Class<?> type = annotation.annotationType();
        return GENERATORS.contains(type.getName()) || type.isAnnotationPresent(IdGeneratorType.class);
    }
}
