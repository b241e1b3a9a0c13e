package dev.corrosion.spring.autoconfigure.startup;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.generate.GeneratedMethod;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotContribution;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.AbstractNestedCondition;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport.ConditionAndOutcome;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperties;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperties;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.annotation.Configurations;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConfigurationCondition;
import org.springframework.context.annotation.Import;
import org.springframework.core.NativeDetector;
import org.springframework.core.env.Environment;
import org.springframework.core.io.ResourceLoader;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.core.type.classreading.MetadataReaderFactory;
import org.springframework.javapoet.CodeBlock;
import org.springframework.util.ClassUtils;

/** Writes into the code of ahead-of-time processing what Corrosion's conditions have decided, for {@link StartSettings}. */
final class BuildDecisions implements BeanFactoryInitializationAotProcessor {

    private static final String OWN = "dev.corrosion.";

    /** Its bean takes the place of that of a node, if the application uses an agent. */
    private static final String AVAILABILITY = ApplicationAvailabilityAutoConfiguration.class.getName();

    @Override
    public @Nullable BeanFactoryInitializationAotContribution processAheadOfTime(
            ConfigurableListableBeanFactory beans) {
        ConditionEvaluationReport report = ConditionEvaluationReport.get(beans);
        MetadataReaderFactory readers = MetadataReaderFactory.create(beans.getBeanClassLoader());
        List<String> autoConfigurations = autoConfigurations(report, readers, beans.getBeanClassLoader());
        if (autoConfigurations.stream().noneMatch(name -> name.startsWith(OWN))) {
            return null;
        }
        Set<String> classes = new TreeSet<>();
        Set<CodeBlock> calls = new LinkedHashSet<>();
        for (String name : autoConfigurations) {
            addWithParts(name, readers, classes);
            calls.add(CodeBlock.of("settings.autoConfiguration($S)", name));
        }
        for (String name : beans.getBeanDefinitionNames()) {
            if (beans.getBeanDefinition(name) instanceof AnnotatedBeanDefinition bean
                    && classes.contains(bean.getMetadata().getClassName())) {
                calls.add(CodeBlock.of("settings.bean($S, $S)", name, StartSettings.source(bean)));
            }
        }
        report.getConditionAndOutcomesBySource().forEach((source, decisions) -> {
            if (classes.contains(StartSettings.className(source))) {
                calls.addAll(conditions(source, decisions));
            }
        });
        if (beans.getSingleton(PropertiesOfAnnotations.BEAN) instanceof PropertiesOfAnnotations properties) {
            classes.stream()
                    .flatMap(name -> switches(StartSettings.read(name, readers)))
                    .distinct()
                    .forEach(name -> {
                        String configured = properties.configured(name);
                        String effective = properties.effective(name);
                        if (effective != null && !effective.equals(configured)) {
                            calls.add(
                                    CodeBlock.of("settings.setByAnnotation($S, $S, $S)", name, configured, effective));
                        }
                    });
        }
        return (generation, code) -> {
            GeneratedMethod generated = code.getMethods().add("compareCorrosionSettings", method -> {
                method.addModifiers(Modifier.PRIVATE, Modifier.STATIC)
                        .addParameter(DefaultListableBeanFactory.class, "beans")
                        .addParameter(Environment.class, "environment")
                        .addParameter(ResourceLoader.class, "resources")
                        .beginControlFlow("if (!$T.inNativeImage())", NativeDetector.class)
                        .addStatement("var settings = $T.register(beans, environment, resources)", StartSettings.class);
                calls.forEach(method::addStatement);
                method.endControlFlow();
            });
            code.addInitializer(generated.toMethodReference());
        };
    }

    /** Spring may ask a condition twice, and the later answer counts. */
    private static Collection<CodeBlock> conditions(String source, Iterable<ConditionAndOutcome> decisions) {
        Map<String, CodeBlock> calls = new LinkedHashMap<>();
        for (ConditionAndOutcome decision : decisions) {
            if (readsSettings(decision.getCondition())) {
                String type = decision.getCondition().getClass().getName();
                calls.put(
                        type,
                        CodeBlock.of(
                                "settings.condition($S, $S, $L, $S)",
                                source,
                                type,
                                decision.getOutcome().isMatch(),
                                String.valueOf(decision.getOutcome().getMessage())));
            }
        }
        return calls.values();
    }

    /** Returns the names of the switches of a class and its beans. No other value may go into the code, since it could be secret. */
    private static Stream<String> switches(AnnotationMetadata type) {
        return Stream.concat(Stream.of(type), type.getAnnotatedMethods(Bean.class.getName()).stream())
                .flatMap(element -> Stream.of(
                        element.getMergedRepeatableAnnotationAttributes(
                                ConditionalOnProperty.class, ConditionalOnProperties.class, false),
                        element.getMergedRepeatableAnnotationAttributes(
                                ConditionalOnBooleanProperty.class, ConditionalOnBooleanProperties.class, false)))
                .flatMap(Set::stream)
                .flatMap(annotation -> Stream.of(annotation.getStringArray("value"), annotation.getStringArray("name")))
                .flatMap(Stream::of);
    }

    /** Returns those that the application has not excluded, in their order, whether or not they have matched. */
    private static List<String> autoConfigurations(
            ConditionEvaluationReport report, MetadataReaderFactory readers, @Nullable ClassLoader loader) {
        Class<?>[] found = Stream.concat(
                        report.getConditionAndOutcomesBySource().keySet().stream(),
                        report.getUnconditionalClasses().stream())
                .map(StartSettings::className)
                .distinct()
                .filter(name -> name.startsWith(OWN) || name.equals(AVAILABILITY))
                .filter(name -> StartSettings.read(name, readers).isAnnotated(AutoConfiguration.class.getName()))
                .map(name -> ClassUtils.resolveClassName(name, loader))
                .toArray(Class<?>[]::new);
        return Stream.of(Configurations.getClasses(AutoConfigurations.of(found)))
                .map(Class::getName)
                .toList();
    }

    private static void addWithParts(String name, MetadataReaderFactory readers, Set<String> classes) {
        if (classes.add(name)) {
            AnnotationMetadata type = StartSettings.read(name, readers);
            Stream<String> imported = type.getAnnotations().stream(Import.class)
                    .flatMap(annotation -> Stream.of(annotation.getStringArray("value")));
            Stream.concat(Stream.of(type.getMemberClassNames()), imported)
                    .filter(part -> part.startsWith(OWN))
                    .forEach(part -> addWithParts(part, readers, classes));
        }
    }

    /**
     * The other conditions look at classes, beans and the kind of application, which the build has fixed. The report also
     * has entries that only repeat the result of an outer class.
     */
    private static boolean readsSettings(Condition condition) {
        return condition instanceof AbstractNestedCondition
                || (condition instanceof SpringBootCondition
                        && !(condition instanceof AutoConfigurationImportFilter
                                || condition instanceof ConfigurationCondition));
    }
}
