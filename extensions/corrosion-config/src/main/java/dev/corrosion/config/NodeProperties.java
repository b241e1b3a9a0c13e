package dev.corrosion.config;

import dev.corrosion.internal.access.AccessToken;
import dev.corrosion.spring.internal.PropertySnapshot;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.util.PlaceholderResolutionException;

/**
 * The properties that open, secure or connect the node, as an application has them without the table. The node needs them to read the
 * table, and whoever could change them by a row could move the node to another cluster.
 */
final class NodeProperties {

    private static final ConfigurationPropertyName CORROSION = ConfigurationPropertyName.of("corrosion");
    private static final ConfigurationPropertyName BUNDLES = ConfigurationPropertyName.of("spring.ssl.bundle");

    /** The properties of Corrosion that rows may set. Those of later releases are protected until they are added here. */
    private static final List<ConfigurationPropertyName> OPEN = names(
            "backup.cron",
            "backup.keep",
            "datasource",
            "discovery",
            "dns.domain",
            "dns.limits",
            "dns.ttl",
            "http.limits",
            "listener",
            "postgres.limits",
            "readiness",
            "subscription");

    /** Exceptions within those. The bridges send credentials to the address that they are given. */
    private static final List<ConfigurationPropertyName> BRIDGES =
            names("discovery.consul.bridge", "discovery.eureka.bridge-urls");

    /** Matches a name without separators, since environment variables divide names in other places. */
    private static final Pattern SECRET = Pattern.compile(".*(secrets?|token|password|privatekey|urls?)\\d*");

    private final List<ConfigurationPropertySource> sources = new ArrayList<>();

    /** The names of the SSL bundles that the node and its ports use, without separators. */
    private final Set<String> bundles = new HashSet<>();

    private final Set<ConfigurationPropertyName> placeholders = new HashSet<>();
    private final Set<String> secrets = new HashSet<>();

    NodeProperties(Iterable<ConfigurationPropertySource> all) {
        for (ConfigurationPropertySource source : all) {
            if (!ImportedSource.isFromTable(source.getUnderlyingSource())) {
                sources.add(source);
            }
        }
        read(CORROSION);
        read(BUNDLES);
    }

    /** Takes the sources from a binder, which is all that Spring Boot offers while it loads config data. */
    static NodeProperties of(Binder binder) {
        List<ConfigurationPropertySource> sources = new ArrayList<>();
        binder.bind(CORROSION, Bindable.of(String.class), new BindHandler() {
            @Override
            public <T> @Nullable Bindable<T> onStart(
                    ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
                context.getSources().forEach(sources::add);
                return null;
            }
        });
        return new NodeProperties(sources);
    }

    boolean contains(ConfigurationPropertyName name) {
        if (BUNDLES.isAncestorOf(name) && name.getNumberOfElements() > 4) {
            String rest = joined(name.subName(4));
            return bundles.stream().anyMatch(rest::startsWith);
        }
        return placeholders.contains(name)
                || (CORROSION.isAncestorOf(name) && (!isWithin(name, OPEN) || isWithin(name, BRIDGES)));
    }

    /** Returns whether placeholders have brought in a secret of the cluster or of a database, a token, or a private key or its password. */
    boolean revealsSecret(String text, String resolved) {
        return secrets.stream().anyMatch(secret -> resolved.contains(secret) && !text.contains(secret));
    }

    private void read(ConfigurationPropertyName prefix) {
        for (ConfigurationPropertySource source : sources) {
            if (source instanceof IterableConfigurationPropertySource names) {
                names.stream()
                        .filter(name -> prefix.isAncestorOf(name) && contains(name))
                        .forEach(name -> {
                            ConfigurationProperty property = source.getConfigurationProperty(name);
                            if (property != null) {
                                add(joined(name), String.valueOf(property.getValue()));
                            }
                        });
            }
        }
    }

    private void add(String name, String text) {
        String value;
        try {
            value = Placeholders.replace(text, this::placeholder);
        } catch (PlaceholderResolutionException e) {
            return; // circular, which fails where the property is used
        }
        if (name.endsWith("bundle")) {
            bundles.add(joined(ConfigurationPropertyName.adapt(value, '.')));
        } else if (SECRET.matcher(name).matches() && (!name.contains("url") || value.contains("@"))) {
            // A shorter text, such as the password "secret", may be part of a value by chance.
            Stream.of(value.split(","))
                    .map(String::strip)
                    .filter(secret -> secret.length() >= AccessToken.MIN_SECRET)
                    .forEach(secrets::add);
        }
    }

    private @Nullable String placeholder(String key) {
        placeholders.add(ConfigurationPropertyName.adapt(key, '.'));
        return sources.stream()
                .map(source -> Placeholders.valueIn(source, key))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private static String joined(ConfigurationPropertyName name) {
        return IntStream.range(0, name.getNumberOfElements())
                .mapToObj(index -> name.getElement(index, Form.UNIFORM))
                .collect(Collectors.joining())
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^a-z0-9]", "");
    }

    private static boolean isWithin(ConfigurationPropertyName name, List<ConfigurationPropertyName> parents) {
        return parents.stream().anyMatch(parent -> PropertySnapshot.isWithin(name, parent));
    }

    private static List<ConfigurationPropertyName> names(String... names) {
        return Stream.of(names).map(CORROSION::append).toList();
    }
}
