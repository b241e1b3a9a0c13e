package dev.corrosion.config;

import static dev.corrosion.config.BindingOracle.REFUSED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindConstructorProvider;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Sets, changes, rejects and deletes the properties that the metadata of Spring Boot and Spring Cloud lists for their classes. */
@Tag("long")
@Tag("nightly")
@NullUnmarked
class SpringPropertiesOracleTests {

    private static final int PER_CLASS = Integer.getInteger("config.properties", Tier.choose(3, Integer.MAX_VALUE));
    private static final Pattern MAP = Pattern.compile("[\\w.]+Map<([^,]+),(.+)>");
    private static final Pattern LIST = Pattern.compile("java\\.util\\.\\w+<(.+)>|(.+)\\[]");

    private final List<JsonNode> groups = new ArrayList<>();
    private final List<JsonNode> properties = new ArrayList<>();

    /** @param wrong a value that most types refuse */
    private record Sample(String key, String first, String second, String wrong) {}

    @Test
    void beansEqualFreshlyBoundOnesUnlessTheLogAsksForARestart(@TempDir Path directory) throws IOException {
        for (Resource file : new PathMatchingResourcePatternResolver()
                .getResources("classpath*:META-INF/spring-configuration-metadata.json")) {
            JsonNode metadata = JsonMapper.shared().readTree(file.getContentAsByteArray());
            metadata.path("groups").forEach(groups::add);
            metadata.path("properties").forEach(properties::add);
        }
        Map<String, JsonNode> roots = new TreeMap<>();
        groups.stream()
                .filter(group -> !group.has("sourceMethod"))
                .forEach(group -> roots.put(text(group, "type"), group));
        roots.keySet().removeIf(name -> !name.startsWith("org.springframework."));
        Set<String> skipped = new TreeSet<>();
        Set<String> neverSet = new TreeSet<>();
        int covered = 0;
        try (BindingOracle oracle = new BindingOracle(directory)) {
            for (Map.Entry<String, JsonNode> root : roots.entrySet()) {
                Optional<Class<?>> type =
                        load(root.getKey()).filter(c -> c.isAnnotationPresent(ConfigurationProperties.class));
                if (type.isEmpty() || !oracle.begin(type.get())) {
                    skipped.add(root.getKey());
                    continue;
                }
                List<Sample> samples =
                        new ArrayList<>(samplesOf(root.getValue()).distinct().toList());
                // Spring Boot binds this one into a static set, so that no later bean in this JVM is fresh.
                samples.removeIf(sample -> sample.key().endsWith("remove-hop-by-hop.headers[0]"));
                Collections.shuffle(samples, new Random(1));
                samples = samples.subList(0, Math.min(PER_CLASS, samples.size()));
                covered += samples.size();
                exercise(oracle, samples, neverSet);
            }
            System.out.printf(
                    "%d classes, %d properties, %d changes, %d rejected%nskipped: %s%nnever set: %s%nrestarts: %s%n",
                    roots.size() - skipped.size(),
                    covered,
                    oracle.changes,
                    oracle.rejections,
                    skipped,
                    neverSet,
                    oracle.restarts);
            assertThat(oracle.faults).isEmpty();
            assertThat(covered - neverSet.size()).isGreaterThan(100);
            assertThat(oracle.restarts).hasSizeLessThan(oracle.changes / 20);
        }
    }

    private static void exercise(BindingOracle oracle, List<Sample> samples, Set<String> neverSet) {
        List<Sample> valid = new ArrayList<>();
        for (Sample sample : samples) {
            String is = sample.key() + "=";
            oracle.change(is + sample.first(), REFUSED);
            if (oracle.change(is + sample.first())) {
                valid.add(sample);
            } else {
                neverSet.add(sample.key());
            }
            oracle.change(is + sample.second());
            oracle.change(is + sample.wrong());
            oracle.change(sample.key());
        }
        // All together, and for a bean that had the rows at its start.
        oracle.change(valid.stream().map(s -> s.key() + "=" + s.first()).toArray(String[]::new));
        oracle.restart();
        oracle.change(Stream.concat(valid.stream().map(s -> s.key() + "=" + s.second()), Stream.of(REFUSED))
                .toArray(String[]::new));
        valid.forEach(sample -> oracle.change(sample.key()));
    }

    private Stream<Sample> samplesOf(JsonNode group) {
        return Stream.concat(
                members(properties, group).map(property -> sample(text(property, "name"), text(property, "type"))),
                members(groups, group).flatMap(this::samplesOf));
    }

    private static Stream<JsonNode> members(List<JsonNode> all, JsonNode group) {
        return all.stream()
                .filter(member -> text(member, "sourceType").equals(text(group, "type")))
                .filter(member -> text(member, "name").startsWith(text(group, "name") + "."));
    }

    private static Sample sample(String key, String type) {
        Matcher map = MAP.matcher(type);
        Matcher list = LIST.matcher(type);
        if (map.matches()) {
            return sample(key + "[" + sample("", map.group(1)).first() + "]", map.group(2));
        } else if (list.matches()) {
            return sample(key + "[0]", list.group(list.group(1) == null ? 2 : 1));
        }
        Class<?> loaded = ClassUtils.resolvePrimitiveIfNecessary(
                load(type.replaceFirst("<.*", "")).orElse(String.class));
        if (loaded.isEnum()) {
            Enum<?>[] all = (Enum<?>[]) loaded.getEnumConstants();
            return new Sample(key, all[all.length - 1].name(), all[0].name(), "?");
        }
        return switch (loaded.getSimpleName()) {
            case "Boolean" -> new Sample(key, "true", "false", "?");
            case "String", "Resource", "File", "Path" -> new Sample(key, "/a", "/b/", "");
            case "Charset" -> new Sample(key, "UTF-16", "US-ASCII", "?");
            case "Locale" -> new Sample(key, "de", "fr", "?");
            case "TimeZone", "ZoneId" -> new Sample(key, "GMT+1", "GMT+2", "?");
            case "MediaType", "MimeType" -> new Sample(key, "text/a", "text/b", "?");
            case "Class" -> new Sample(key, "java.io.IOException", "java.lang.Error", "?");
            // A wrong address would be looked up in the DNS.
            case "InetAddress" -> new Sample(key, "127.0.0.1", "127.0.0.2", "127.0.0.1");
            case "URI", "URL" -> new Sample(key, "http://127.0.0.1/a", "http://127.0.0.1/b", ":");
            case "Properties" -> new Sample(key + ".a", "1", "2", "");
            default ->
                Stream.of(BeanUtils.getPropertyDescriptors(loaded))
                        .filter(p -> p.getWriteMethod() != null && BeanUtils.isSimpleValueType(p.getPropertyType()))
                        .findFirst()
                        .map(p -> sample(
                                key + "." + DataObjectPropertyName.toDashedForm(p.getName()),
                                p.getPropertyType().getName()))
                        .orElse(new Sample(key, "3", "7", "?"));
        };
    }

    /** Empty if the class needs a library that is not on the class path. */
    private static Optional<Class<?>> load(String name) {
        try {
            Class<?> type = ClassUtils.forName(name, null);
            BeanUtils.getPropertyDescriptors(type);
            BindConstructorProvider.DEFAULT.getBindConstructor(type, false);
            return Optional.of(type);
        } catch (ClassNotFoundException | TypeNotPresentException | LinkageError e) {
            return Optional.empty();
        }
    }

    private static String text(JsonNode node, String name) {
        return node.path(name).asString("");
    }
}
