package dev.corrosion.aot;

import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.convert.ConversionException;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.core.type.classreading.MetadataReaderFactory;
import org.springframework.mock.env.MockEnvironment;

/** Finds the properties that decide which beans exist: it notes what each condition in the code reads, and tries values. */
final class DecidingSettings {

    private static final List<String> VALUES = List.of("false", "true", "*");

    private final PathMatchingResourcePatternResolver resources = new PathMatchingResourcePatternResolver();
    private final ConditionContext context = mock();
    private final Set<String> found = new TreeSet<>();

    private DecidingSettings() {
        when(context.getClassLoader()).thenReturn(resources.getClassLoader());
        when(context.getResourceLoader()).thenReturn(resources);
        when(context.getBeanFactory()).thenReturn(new DefaultListableBeanFactory());
    }

    /** Returns settings such as {@code corrosion.enabled=false}, each of which alone turns a condition. */
    static Set<String> find() throws IOException {
        DecidingSettings settings = new DecidingSettings();
        MetadataReaderFactory readers = MetadataReaderFactory.create(settings.resources);
        for (Resource file : settings.resources.getResources("classpath*:dev/corrosion/**/*Configuration*.class")) {
            AnnotationMetadata type = readers.getMetadataReader(file).getAnnotationMetadata();
            // The contexts of load balancers have their own conditions, which Spring Cloud evaluates at the build.
            if (!type.getClassName().endsWith(".DirectLoadBalancerConfiguration")
                    && !file.getURL().toString().contains("test-classes")) {
                settings.examine(type);
                type.getAnnotatedMethods(Conditional.class.getName()).forEach(settings::examine);
            }
        }
        return settings.found;
    }

    private void examine(AnnotatedTypeMetadata element) {
        List<String> values = new ArrayList<>(VALUES);
        element.getAnnotations().stream()
                .flatMap(annotation -> annotation.getValue("havingValue").stream())
                .map(String::valueOf)
                .filter(value -> !value.isEmpty())
                .forEach(value -> values.add(0, value));
        element.getAnnotations().stream(Conditional.class)
                .flatMap(annotation -> List.of(annotation.getClassArray("value")).stream())
                .distinct()
                .filter(type -> !AutoConfigurationImportFilter.class.isAssignableFrom(type)) // of classes and beans
                .forEach(type -> examine(element, (Condition) BeanUtils.instantiateClass(type), values));
    }

    private void examine(AnnotatedTypeMetadata element, Condition condition, List<String> values) {
        Set<String> read = new TreeSet<>();
        boolean byDefault = matches(element, condition, Map.of(), read);
        for (String name : read) {
            for (String value : values) {
                try {
                    if (matches(element, condition, Map.of(name, value), new TreeSet<>()) != byDefault) {
                        found.add(name + "=" + value);
                        break;
                    }
                } catch (IllegalStateException | ConversionException otherType) {
                    // The property takes no such value.
                }
            }
        }
    }

    private boolean matches(
            AnnotatedTypeMetadata element, Condition condition, Map<String, String> properties, Set<String> read) {
        MockEnvironment environment = new MockEnvironment();
        environment.getPropertySources().addFirst(new PropertySource<Object>("noted") {
            @Override
            public @Nullable Object getProperty(String name) {
                read.add(name);
                return properties.get(name);
            }
        });
        when(context.getEnvironment()).thenReturn(environment);
        return condition.matches(context, element);
    }
}
