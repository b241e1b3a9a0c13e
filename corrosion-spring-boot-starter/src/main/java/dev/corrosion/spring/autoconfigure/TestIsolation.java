package dev.corrosion.spring.autoconfigure;

import dev.corrosion.Internal;
import dev.corrosion.spring.autoconfigure.opening.DevelopmentMode;
import dev.corrosion.spring.autoconfigure.settings.CorrosionProperties;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.util.FileSystemUtils;

/**
 * Keeps the context of a test away from the cluster and the files of the application: a property source overrides the properties that
 * lead there, unless the test sets them itself. Others may add sources in front of it at any time, so it takes the first place again
 * whenever Corrosion chooses between node and agent, or binds its properties.
 */
@Internal
public final class TestIsolation {

    private static final Logger log = LoggerFactory.getLogger(TestIsolation.class);
    private static final String SOURCE = "corrosionTestIsolation";
    private static final String DYNAMIC_SOURCE = "Dynamic Test Properties";
    private static final String INLINED_SOURCE = "Inlined Test Properties";

    /** Sources of {@code TestPropertyValues}, which initializers of tests use. */
    private static final Set<String> VALUES_SOURCES = Set.of("test", "test-systemEnvironment");

    private static final String ENABLED = "corrosion.test.isolated";

    /** Has this object as its value, for code that has only a binder. */
    private static final String SELF = "corrosion.test.isolation";

    private static final String AGENT = "corrosion.agent";
    private static final String SEEDS = "corrosion.cluster.bootstrap";
    private static final String SECRET = "corrosion.security.secret";
    private static final String LOOPBACK = "127.0.0.1";

    private final ConfigurableEnvironment environment;
    private final boolean inMemory;
    private final boolean slice;
    private final boolean onDefinedPorts;
    private final Path directory = newDirectory();
    private final Map<String, Object> overrides = new ConcurrentHashMap<>();
    private final Set<String> ignored = new TreeSet<>();

    /** Sources of annotations and arguments of the test. */
    private final List<PropertySource<?>> ofTest;

    /** The sources that the overrides hide, as of the last update. */
    private Iterable<ConfigurationPropertySource> hidden = List.of();

    private volatile @Nullable Path database;

    /** Adds the property source. Only dynamic properties take precedence. */
    public TestIsolation(ConfigurableEnvironment environment, Class<?> test) {
        MergedAnnotations annotations = MergedAnnotations.search(MergedAnnotations.SearchStrategy.TYPE_HIERARCHY)
                .withEnclosingClasses(TestContextAnnotationUtils::searchEnclosingClass)
                .from(test);
        MergedAnnotation<?> override =
                annotations.get("org.springframework.boot.test.autoconfigure.OverrideAutoConfiguration");
        this.environment = environment;
        this.inMemory = annotations.isPresent("dev.corrosion.test.autoconfigure.AutoConfigureCorrosion");
        this.slice = override.isPresent() && !override.getBoolean("enabled");
        MergedAnnotation<?> boot = annotations.get("org.springframework.boot.test.context.SpringBootTest");
        this.onDefinedPorts = boot.isPresent()
                && boot.getValue("webEnvironment")
                        .map(Object::toString)
                        .orElse("")
                        .equals("DEFINED_PORT");
        MutablePropertySources sources = environment.getPropertySources();
        this.ofTest = beforeSystemProperties(environment)
                .dropWhile(source ->
                        sources.contains(INLINED_SOURCE) && !source.getName().equals(INLINED_SOURCE))
                .filter(source -> !source.getName().equals("spring.application.json"))
                .toList();
        overrides.put(SELF, this);
        sources.addFirst(new MapPropertySource(SOURCE, overrides));
        Optional.ofNullable(sources.get(DYNAMIC_SOURCE)).ifPresent(sources::addFirst);
        update();
    }

    private static Path newDirectory() {
        return Path.of(System.getProperty("java.io.tmpdir"), "corrosion-test-" + UUID.randomUUID());
    }

    /** Returns the isolation of an environment, unless it is not that of a test or the test has switched it off. It is updated first. */
    public static Optional<TestIsolation> of(Environment environment) {
        Optional<TestIsolation> found = find(Binder.get(environment));
        found.ifPresent(TestIsolation::update);
        return found.filter(TestIsolation::isEnabled);
    }

    boolean isSlice() {
        return slice;
    }

    public static Optional<TestIsolation> find(Binder binder) {
        return binder.bind(SELF, Object.class).orElse(null) instanceof TestIsolation test
                ? Optional.of(test)
                : Optional.empty();
    }

    /** Returns the only database that a test may read before its context exists; empty if it names a cluster, or is no test. */
    static Optional<Path> privateDatabase(Binder binder) {
        TestIsolation test = find(binder).orElse(null);
        if (test == null) {
            boolean isolated = isInInitializerOfTest()
                    && binder.bind(ENABLED, Boolean.class).orElseGet(() -> true);
            return isolated ? Optional.of(newDirectory().resolve(CorrosionProperties.DATABASE_FILE)) : Optional.empty();
        }
        test.update();
        boolean namesCluster = EarlyAgent.isUsed(binder)
                || !binder.bind(SEEDS, Bindable.listOf(String.class))
                        .orElseGet(List::of)
                        .isEmpty();
        return test.isEnabled() && (test.inMemory || test.slice || !namesCluster)
                ? Optional.of(Objects.requireNonNullElseGet(test.database, () -> EarlyOptions.database(binder)))
                : Optional.empty();
    }

    /** A test without a SpringApplication loads config data before any extension sees its environment. */
    private static boolean isInInitializerOfTest() {
        return StackWalker.getInstance()
                .walk(frames -> frames.map(StackWalker.StackFrame::getClassName).toList())
                .containsAll(List.of(
                        "org.springframework.boot.test.context.ConfigDataApplicationContextInitializer",
                        "org.springframework.test.context.support.AbstractContextLoader"));
    }

    /** Returns the customizers such that those of the application cannot change where the node is and whom it joins. */
    static Stream<CorrosionOptionsCustomizer> confine(
            List<CorrosionOptionsCustomizer> customizers,
            CorrosionProperties properties,
            CorrosionConnectionDetails seeds) {
        List<CorrosionOptionsCustomizer> ordered = new ArrayList<>(customizers);
        ordered.removeIf(TestCode::declares);
        ordered.add(options -> options.database(properties.node().database())
                .port(properties.cluster().port())
                .bootstrap(seeds.bootstrap()));
        return Stream.concat(ordered.stream(), customizers.stream().filter(TestCode::declares));
    }

    /** Returns false for the environment of a child context, which has inherited the source with the lowest precedence. */
    public boolean belongsTo(ConfigurableEnvironment other) {
        return beforeSystemProperties(other).anyMatch(source -> source.getName().equals(SOURCE));
    }

    private static Stream<PropertySource<?>> beforeSystemProperties(ConfigurableEnvironment environment) {
        return environment.getPropertySources().stream().takeWhile(source -> !source.getName()
                .equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME));
    }

    private boolean isEnabled() {
        return inMemory || environment.getProperty(ENABLED, Boolean.class, true);
    }

    /** Returns whether the test has a cluster in memory, whatever its properties say. */
    boolean isInMemory() {
        return inMemory;
    }

    /** Decides anew, with the property sources that were added meanwhile. */
    public synchronized void update() {
        Map<String, Object> values = new HashMap<>(Map.of(SELF, this));
        ignored.clear();
        if (isEnabled()) {
            takeFirstPlace();
            Map<String, String> always = Map.of(
                    AGENT,
                    "",
                    SEEDS,
                    "",
                    "corrosion.cluster.port",
                    "0",
                    "corrosion.node.data-directory",
                    directory.toString(),
                    DevelopmentMode.PROPERTY,
                    "false");
            Map<String, String> all = replacements();
            all.putAll(always);
            all.forEach((name, value) -> {
                ConfigurationProperty set = property(name);
                boolean replaced = set == null
                        ? always.containsKey(name)
                        : !isOfTest(set) || (inMemory && always.containsKey(name));
                if (replaced) {
                    values.put(name, inMemory ? value : inFileOfTest(name).orElse(value));
                    if (set != null) {
                        ignored.add(name);
                    }
                }
            });
        }
        overrides.putAll(values);
        overrides.keySet().retainAll(values.keySet());
    }

    /** Dynamic properties stay in front, since their values may not exist yet. */
    private void takeFirstPlace() {
        MutablePropertySources sources = environment.getPropertySources();
        List<PropertySource<?>> others = sources.stream()
                .filter(source -> !Set.of(SOURCE, DYNAMIC_SOURCE).contains(source.getName()))
                .filter(source -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
                .toList();
        PropertySource<?> own = sources.get(SOURCE);
        if (own != null && !others.isEmpty() && sources.precedenceOf(others.get(0)) < sources.precedenceOf(own)) {
            sources.addFirst(own);
            Optional.ofNullable(sources.get(DYNAMIC_SOURCE)).ifPresent(sources::addFirst);
        }
        hidden = ConfigurationPropertySources.from(others);
    }

    /** Returns the values for properties that are replaced only if they are set. */
    private Map<String, String> replacements() {
        Map<String, String> values = new HashMap<>();
        values.put("corrosion.cluster.host", LOOPBACK);
        values.put("corrosion.cluster.advertised-host", LOOPBACK);
        values.put("corrosion.cluster.network", "");
        values.put("corrosion.database.port", "0");
        if (isUnresolved("corrosion.database.secret")) {
            values.put("corrosion.database.secret", String.valueOf(directory.getFileName()));
        }
        values.put("corrosion.backup.directory", directory.resolve("backups").toString());
        values.put("corrosion.discovery.consul.bridge.url", "false");
        values.put("corrosion.discovery.eureka.bridge-urls", "");
        if (isUnresolved(SECRET)) {
            values.put(SECRET, String.valueOf(directory.getFileName()));
        }
        if (isUnresolved("corrosion.security.accepted-secrets")) {
            values.put("corrosion.security.accepted-secrets", "");
        }
        if (inMemory || !onDefinedPorts) {
            for (String server : List.of("corrosion.http", "corrosion.postgres", "corrosion.dns")) {
                values.put(server + ".host", LOOPBACK);
                if (!Set.of("", "-1", "false").contains(value(server + ".port"))) {
                    values.put(server + ".port", "0");
                }
            }
        }
        return values;
    }

    private boolean isUnresolved(String name) {
        return value(name).contains("${");
    }

    private String value(String name) {
        ConfigurationProperty property = property(name);
        return property == null
                ? ""
                : environment.resolvePlaceholders(property.getValue().toString());
    }

    /** Returns the property, or the first element of the list, that the overrides would hide. */
    private @Nullable ConfigurationProperty property(String name) {
        return properties(name).stream().findFirst().orElse(null);
    }

    /** Returns a value of the test that an environment variable or a system property hides. */
    private Optional<String> inFileOfTest(String name) {
        return properties(name).stream()
                .filter(this::isOfTest)
                .findFirst()
                .map(ConfigurationProperty::getSource)
                .map(source -> String.join(
                        ",",
                        new Binder(source)
                                .bind(name, Bindable.listOf(String.class))
                                .orElseGet(List::of)));
    }

    private List<ConfigurationProperty> properties(String name) {
        List<ConfigurationProperty> found = new ArrayList<>();
        for (ConfigurationPropertySource source : hidden) {
            for (String form : List.of(name, name + "[0]")) {
                ConfigurationProperty property = source.getConfigurationProperty(ConfigurationPropertyName.of(form));
                if (property != null) {
                    found.add(property);
                }
            }
        }
        return found;
    }

    private boolean isOfTest(ConfigurationProperty property) {
        ConfigurationPropertySource source = property.getSource();
        return (source != null
                        && source.getUnderlyingSource() instanceof PropertySource<?> named
                        && (ofTest.contains(named) || VALUES_SOURCES.contains(named.getName())))
                || TestCode.isOriginOf(property);
    }

    /** Records the database of the node, which a refresh reads. */
    synchronized void opens(Path file) {
        database = file;
        if (!ignored.isEmpty()) {
            log.info(
                    "This test has a private node and ignores {}{}",
                    ignored,
                    inMemory ? "" : ". To use them, set them in the test or set " + ENABLED + "=false");
        }
    }

    /** Adds the sources of the test to the environment of a refresh, which has only those of the application. */
    public void applyTo(ConfigurableEnvironment refreshed) {
        List<PropertySource<?>> sources = new ArrayList<>(environment.getPropertySources().stream()
                .filter(source -> ofTest.contains(source)
                        || Set.of(SOURCE, DYNAMIC_SOURCE).contains(source.getName()))
                .filter(source -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
                .toList());
        Collections.reverse(sources);
        sources.forEach(refreshed.getPropertySources()::addFirst);
    }

    public void deleteFiles() throws IOException {
        FileSystemUtils.deleteRecursively(directory);
    }

    @Override
    public String toString() {
        return directory.toString();
    }
}
