package dev.corrosion.config;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.corrosion.config.ConfigTable.Entry;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.jspecify.annotations.NullUnmarked;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.boot.context.properties.ConstructorBound;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindConstructorProvider;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.cloud.client.loadbalancer.LoadBalancerDefaultMappingsProviderAutoConfiguration;
import org.springframework.cloud.commons.config.CommonsConfigAutoConfiguration;
import org.springframework.cloud.commons.config.DefaultsBindHandlerAdvisor;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.context.annotation.CommonAnnotationBeanPostProcessor;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.io.Resource;
import org.springframework.util.Assert;
import org.springframework.util.MimeType;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/** Changes the rows for one bean of a running application, and compares all its fields with those that a start gives it. */
@NullUnmarked
final class BindingOracle implements AutoCloseable {

    /** A row that makes a listener fail after the beans have got their values. */
    static final String REFUSED = "refused=x";

    private static final String BEAN = "subject";

    final List<String> faults = new ArrayList<>();
    final List<String> restarts = new ArrayList<>();
    int changes;
    int rejections;
    RuntimeException failure;

    private final Logger logger = (Logger) LoggerFactory.getLogger(SelectiveRebinder.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Fleet fleet;
    private final GenericApplicationContext app;
    private final ConfigurationPropertiesRebinder rebinder;
    private final ConfigUpdates updates;
    private Map<String, String> accepted = Map.of();
    private Class<?> type;
    private Map<String, String> expected;

    /** Replaces values, as a library for decryption does. */
    static class Decrypting implements ConfigurationPropertiesBindHandlerAdvisor {

        @Override
        public BindHandler apply(BindHandler next) {
            return new AbstractBindHandler(next) {
                @Override
                public Object onSuccess(
                        ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object value) {
                    return super.onSuccess(
                            name, target, context, value instanceof String text ? text.replace("cipher:", "") : value);
                }
            };
        }
    }

    @Import({
        Decrypting.class,
        CommonsConfigAutoConfiguration.class,
        LoadBalancerDefaultMappingsProviderAutoConfiguration.class
    })
    static class Refusing {

        private final Environment environment;

        Refusing(Environment environment) {
            this.environment = environment;
        }

        @EventListener(RefreshScopeRefreshedEvent.class)
        void refreshed() {
            if (environment.containsProperty("refused")) {
                throw new IllegalStateException();
            }
        }
    }

    BindingOracle(Path directory) {
        fleet = new Fleet(directory, ConfigTable.SCHEMA.sql());
        app = (GenericApplicationContext) fleet.run(Refusing.class, "--corrosion.config.refresh=false");
        rebinder = app.getBean(ConfigurationPropertiesRebinder.class);
        updates = new ConfigUpdates(
                new ApplicationReadyEvent(new SpringApplication(), new String[0], app, Duration.ZERO), rebinder);
        log.start();
        logger.addAppender(log);
    }

    /** Replaces the bean, and deletes all rows. Returns false if the class needs other beans or values. */
    boolean begin(Class<?> next) {
        type = next;
        accepted = Map.of();
        expected = fresh(accepted).orElse(null);
        if (expected != null) {
            restart();
        }
        return expected != null;
    }

    /** Creates the bean again, with the accepted rows. */
    void restart() {
        if (app.containsBeanDefinition(BEAN)) {
            app.removeBeanDefinition(BEAN);
        }
        apply(accepted);
        create(app);
    }

    /** Makes one change; a key without a value is deleted. Returns whether it was accepted. */
    boolean change(String... assignments) {
        Map<String, String> rows = new TreeMap<>(accepted);
        for (String assignment : assignments) {
            String[] parts = assignment.split("=", 2);
            rows.compute(parts[0], (key, old) -> parts.length == 1 ? null : parts[1]);
        }
        Optional<Map<String, String>> fresh = rows.containsKey("refused") ? Optional.empty() : fresh(rows);
        String change = type.getSimpleName() + " " + Arrays.toString(assignments);
        int findings = faults.size() + restarts.size();
        log.list.clear();
        changes++;
        failure = null;
        try {
            apply(rows);
            accepted = fresh.isPresent() ? rows : accepted;
            expected = fresh.orElse(expected);
            if (fresh.isEmpty()) {
                faults.add(change + " is accepted, but a start fails");
            }
        } catch (RuntimeException e) {
            rejections++;
            failure = e;
            // Other exceptions come from post-processors of the environment, which would fail a whole start too.
            if (fresh.isPresent() && e instanceof Rejection) {
                faults.add(change + " is rejected, but a start works: " + e.getMessage());
            }
        }
        Map<String, String> actual = fields(app.getBean(BEAN));
        if (!rebinder.getErrors().isEmpty()) {
            faults.add(change + " leaves the application unhealthy");
        } else if (log.list.stream().anyMatch(line -> line.getFormattedMessage().matches("Restart.*'subject'.*"))) {
            restarts.add(change);
        } else if (!actual.equals(expected)) {
            faults.add(change + " gives " + without(actual, expected) + " instead of " + without(expected, actual));
        }
        if (faults.size() + restarts.size() > findings) {
            restart();
        }
        return accepted.equals(rows);
    }

    private void apply(Map<String, String> rows) {
        List<Entry> entries = new ArrayList<>();
        rows.forEach((key, value) -> entries.add(new Entry("orders", "", key, value, "value")));
        updates.apply(Map.of("default", entries), ConfigUpdates.Events.ALL);
    }

    /** Binds in a context without Corrosion; empty if that fails. */
    private Optional<Map<String, String>> fresh(Map<String, String> rows) {
        try (GenericApplicationContext context = new GenericApplicationContext()) {
            MutablePropertySources sources = context.getEnvironment().getPropertySources();
            app.getEnvironment().getPropertySources().stream()
                    .filter(source -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
                    .map(source -> ImportedSource.isFromTable(source)
                            ? new MapPropertySource(source.getName(), new TreeMap<>(rows))
                            : source)
                    .forEach(sources::addLast);
            ConfigurationPropertiesBindingPostProcessor.register(context);
            context.registerBean(Decrypting.class);
            context.registerBean(CommonAnnotationBeanPostProcessor.class);
            context.registerBean(
                    ConfigurationPropertiesBindHandlerAdvisor.class,
                    () -> app.getBean(DefaultsBindHandlerAdvisor.class));
            context.refresh();
            return Optional.of(fields(create(context)));
        } catch (BeanCreationException e) {
            return Optional.empty();
        }
    }

    private Object create(GenericApplicationContext context) {
        RootBeanDefinition definition = new RootBeanDefinition(type);
        definition.setAutowireCandidate(false);
        if (BindConstructorProvider.DEFAULT.getBindConstructor(type, false) != null) {
            definition.setAttribute(BindMethod.class.getName(), BindMethod.VALUE_OBJECT);
            definition.setInstanceSupplier(() -> ConstructorBound.from(context, BEAN, type));
        }
        context.registerBeanDefinition(BEAN, definition);
        return context.getBean(BEAN);
    }

    private static List<?> without(Map<String, String> all, Map<String, String> others) {
        return all.entrySet().stream()
                .filter(entry -> !others.entrySet().contains(entry))
                .toList();
    }

    private static Map<String, String> fields(Object bean) {
        Map<String, String> fields = new TreeMap<>();
        describe("", bean, List.of(), fields);
        return fields;
    }

    private static void describe(String path, Object value, List<Object> outer, Map<String, String> fields) {
        if (Stream.of(Log.class, Environment.class, BeanFactory.class).anyMatch(service -> service.isInstance(value))
                || outer.stream().anyMatch(seen -> seen == value)) {
            return;
        }
        List<Object> inner = new ArrayList<>(outer);
        inner.add(value);
        Assert.state(inner.size() < 20, () -> path + " leads out of the bean; leave its type out");
        if (value instanceof SortedMap<?, ?> sorted) {
            fields.put(path, sorted.keySet().toString());
        }
        if (value instanceof Map<?, ?> map) {
            map.forEach((key, entry) -> describe(path + "[" + key + "]", entry, inner, fields));
        } else if (value instanceof Collection<?> || ObjectUtils.isArray(value)) {
            Object[] elements = value instanceof Collection<?> all ? all.toArray() : ObjectUtils.toObjectArray(value);
            for (int i = 0; i < elements.length; i++) {
                describe(path + "[" + i + "]", elements[i], inner, fields);
            }
        } else if (value == null
                || value instanceof Enum
                || value.getClass().getModule().isNamed()
                || value instanceof Resource
                || value instanceof MimeType) {
            fields.put(path, String.valueOf(value).replaceAll("@\\p{XDigit}+", ""));
        } else {
            ReflectionUtils.doWithFields(
                    value.getClass(),
                    field -> describe(path + "." + field.getName(), field.get(value), inner, fields),
                    field -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible());
        }
    }

    @Override
    public void close() {
        logger.detachAppender(log);
        fleet.close();
    }
}
