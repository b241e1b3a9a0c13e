package dev.corrosion.spring.autoconfigure.startup;

import dev.corrosion.CorrosionException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.annotation.AnnotatedGenericBeanDefinition;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.ConfigurationClassPostProcessor;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportSelector;
import org.springframework.core.Conventions;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.io.ResourceLoader;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.core.type.MethodMetadata;
import org.springframework.core.type.classreading.MetadataReaderFactory;
import org.springframework.util.ClassUtils;

/**
 * Asks the conditions of Corrosion's auto-configurations again when an application starts that was processed ahead of
 * time. The code that {@link BuildDecisions} has generated calls the public methods, except in a native image, which has
 * no class files to read.
 *
 * <p>A switch, which is a property of {@code @ConditionalOnProperty} and its relatives, also decides about beans of Spring.
 * The start fails if one differs. All other conditions read settings of the deployment, and decide only about beans of
 * Corrosion. If one of these differs, Spring reads Corrosion's auto-configurations as it does without the processing.
 */
public final class StartSettings implements BeanDefinitionRegistryPostProcessor, PriorityOrdered {

    private static final String BEAN = "corrosionStartSettings";
    private static final Class<?> SWITCH =
            ConditionalOnProperty.class.getAnnotation(Conditional.class).value()[0];

    /** Spring does not read the class of a bean whose definition has this attribute. */
    private static final String WAS_READ =
            Conventions.getQualifiedAttributeName(ConfigurationClassPostProcessor.class, "configurationClass");

    private record Decision(String source, String condition, boolean matched, String message) {}

    private record Annotated(String name, @Nullable String configured, String effective) {}

    private final DefaultListableBeanFactory beans;
    private final Environment environment;
    private final ResourceLoader resources;
    private final MetadataReaderFactory readers;
    private final List<String> autoConfigurations = new ArrayList<>();
    private final Map<String, String> sourcesOfBeans = new HashMap<>();
    private final List<Decision> decisions = new ArrayList<>();
    private final List<Annotated> annotated = new ArrayList<>();

    private StartSettings(DefaultListableBeanFactory beans, Environment environment, ResourceLoader resources) {
        this.beans = beans;
        this.environment = environment;
        this.resources = resources;
        this.readers = MetadataReaderFactory.create(beans.getBeanClassLoader());
    }

    public static StartSettings register(
            DefaultListableBeanFactory beans, Environment environment, ResourceLoader resources) {
        StartSettings settings = new StartSettings(beans, environment, resources);
        beans.registerSingleton(BEAN, settings);
        return settings;
    }

    public void autoConfiguration(String name) {
        autoConfigurations.add(name);
    }

    /** A source is the name of a class, followed by {@code #} and that of a method if one defines the bean. */
    public void bean(String name, String source) {
        sourcesOfBeans.put(name, source);
    }

    public void condition(String source, String condition, boolean matched, String message) {
        decisions.add(new Decision(source, condition, matched, message));
    }

    /** Gives a switch the value of an {@linkplain PropertiesOfAnnotations annotation}, if it is configured as at the build. */
    public void setByAnnotation(String name, @Nullable String configured, String effective) {
        annotated.add(new Annotated(name, configured, effective));
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
        MutablePropertySources sources = ((ConfigurableEnvironment) environment).getPropertySources();
        Map<String, Object> ofAnnotations = annotated.stream()
                .filter(one -> Objects.equals(one.configured(), PropertiesOfAnnotations.value(one.name(), sources)))
                .collect(Collectors.toMap(Annotated::name, Annotated::effective));
        sources.addFirst(new MapPropertySource(BEAN, ofAnnotations));
        try {
            compareWithBuild();
        } finally {
            sources.remove(BEAN);
        }
    }

    private void compareWithBuild() {
        Set<String> switches = new LinkedHashSet<>();
        boolean otherDeployment = false;
        for (Decision built : decisions) {
            Class<?> type = ClassUtils.resolveClassName(built.condition(), beans.getBeanClassLoader());
            ConditionOutcome now = BeanUtils.instantiateClass(type, SpringBootCondition.class)
                    .getMatchOutcome(new Start(), element(built.source()));
            if (now.isMatch() != built.matched()) {
                otherDeployment = true;
                if (type == SWITCH) { // the message of a condition that does not match names the property
                    switches.add(built.matched() ? "At this start, " + now : "At the build, " + built.message());
                }
            }
        }
        if (!switches.isEmpty()) {
            throw new Refusal(switches);
        } else if (otherDeployment) {
            configureAgain();
        }
    }

    /** Beans that stay keep their generated definitions and their order. */
    private void configureAgain() {
        Map<String, BeanDefinition> built = definitions();
        built.values().forEach(definition -> definition.setAttribute(WAS_READ, "lite"));
        built.keySet().stream().filter(sourcesOfBeans::containsKey).forEach(beans::removeBeanDefinition);
        readAutoConfigurations();

        Map<String, BeanDefinition> read = definitions();
        Map<String, BeanDefinition> all = new LinkedHashMap<>(built);
        all.keySet().retainAll(read.keySet());
        read.forEach((name, definition) -> {
            String source = sourcesOfBeans.get(name);
            if (!built.containsKey(name) || (source != null && !source.equals(source(definition)))) {
                all.put(name, definition);
            }
        });
        all.forEach((name, definition) -> {
            if (!beans.containsSingleton(name)) {
                beans.removeBeanDefinition(name);
                beans.registerBeanDefinition(name, definition);
            }
        });
    }

    private void readAutoConfigurations() {
        ConfigurationClassPostProcessor reader = new ConfigurationClassPostProcessor();
        reader.setEnvironment(environment);
        reader.setResourceLoader(resources);
        boolean overrides = beans.isAllowBeanDefinitionOverriding();
        beans.setAllowBeanDefinitionOverriding(true); // @LoadBalancerClients registers its beans without asking
        beans.registerBeanDefinition(Root.class.getName(), new AnnotatedGenericBeanDefinition(Root.class));
        reader.processConfigBeanDefinitions(beans);
        beans.removeBeanDefinition(Root.class.getName());
        beans.setAllowBeanDefinitionOverriding(overrides);
    }

    private Map<String, BeanDefinition> definitions() {
        Map<String, BeanDefinition> all = new LinkedHashMap<>();
        for (String name : beans.getBeanDefinitionNames()) {
            all.put(name, beans.getBeanDefinition(name));
        }
        return all;
    }

    private AnnotatedTypeMetadata element(String source) {
        AnnotationMetadata type = read(className(source), readers);
        for (MethodMetadata method : type.getAnnotatedMethods(Bean.class.getName())) {
            if (source.endsWith("#" + method.getMethodName())) {
                return method;
            }
        }
        return type;
    }

    static AnnotationMetadata read(String name, MetadataReaderFactory readers) {
        try {
            return readers.getMetadataReader(name).getAnnotationMetadata();
        } catch (IOException e) {
            throw new UncheckedIOException("Failed to read the class " + name, e);
        }
    }

    static String className(String source) {
        return source.split("#", -1)[0];
    }

    static String source(BeanDefinition definition) {
        if (!(definition instanceof AnnotatedBeanDefinition bean)) {
            return "";
        }
        MethodMetadata method = bean.getFactoryMethodMetadata();
        return bean.getMetadata().getClassName() + (method == null ? "" : "#" + method.getMethodName());
    }

    @Import(Selector.class)
    private static final class Root {}

    record Selector(BeanFactory beans) implements ImportSelector {
        @Override
        public String[] selectImports(AnnotationMetadata root) {
            return beans.getBean(BEAN, StartSettings.class).autoConfigurations.toArray(String[]::new);
        }
    }

    private final class Start implements ConditionContext {

        @Override
        public BeanDefinitionRegistry getRegistry() {
            return beans;
        }

        @Override
        public DefaultListableBeanFactory getBeanFactory() {
            return beans;
        }

        @Override
        public Environment getEnvironment() {
            return environment;
        }

        @Override
        public ResourceLoader getResourceLoader() {
            return resources;
        }

        @Override
        public @Nullable ClassLoader getClassLoader() {
            return beans.getBeanClassLoader();
        }
    }

    static final class Refusal extends CorrosionException {

        static final String ADVICE =
                "Give the property the same value when you build the application and when you start"
                        + " it, or start it without spring.aot.enabled.";

        Refusal(Set<String> switches) {
            super("A property differs from the build, whose ahead-of-time processing has decided which beans exist. "
                    + String.join(". ", switches) + ".");
        }
    }
}
