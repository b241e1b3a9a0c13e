package dev.corrosion.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Statement;
import jakarta.annotation.PostConstruct;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.environment.EnvironmentManager;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.GenericScope;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.sqlite.SQLiteDataSource;

/** Tests what good and bad changes of the table do to a running application. */
@Tag("long")
@ExtendWith(OutputCaptureExtension.class)
@NullUnmarked
class ChangeTests {

    private final Fleet fleet;
    private ConfigurableApplicationContext app;
    private Events events;

    ChangeTests(@TempDir Path directory) {
        fleet = new Fleet(directory, ConfigTable.SCHEMA.sql());
    }

    @AfterEach
    void close() {
        fleet.close();
    }

    private void run(String... arguments) {
        fleet.set("shop.currency=EUR", "shop.limit=10", "shop.note=old");
        app = fleet.run(Beans.class, arguments);
        events = app.getBean(Events.class);
    }

    private void apply(String... assignments) {
        int before = events.refreshes.get();
        fleet.set(assignments);
        await().until(() -> events.refreshes.get() > before);
    }

    private void assertHealthy() {
        assertThat(app.getBean(ConfigurationPropertiesRebinder.class).getErrors())
                .isEmpty();
        assertThat(app.getBean(GenericScope.class).getErrors()).isEmpty();
    }

    @Test
    void rejectedChangeLeavesAllAsItWasUntilItIsCorrected(CapturedOutput output) {
        rejectAndCorrect("--spring.jmx.enabled=true", output);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--spring.cloud.bootstrap.enabled=true", "agent"})
    void rejectAndCorrect(String mode, CapturedOutput output) {
        if (mode.equals("agent")) {
            run(fleet.agent(), "--spring.config.import=corrosion:");
        } else {
            // Only a node that waits to be synced hands over its last write when it stops.
            run(mode, "--spring.config.import=corrosion:", "--corrosion.readiness.wait-for=synced");
        }
        Shop shop = app.getBean(Shop.class);
        fleet.set("shop.currency=USD", "shop.limit=2O", "shop.note=new");
        await().until(() -> output.getAll().contains("shop.limit"));
        assertThat(shop).hasToString("EUR 10 old");
        fleet.awaitRejection("shop.limit: the value cannot be converted to int");
        assertThat(events.keys).isEmpty();

        fleet.set("unrelated=x");
        app.getBean(ContextRefresher.class).refresh();
        assertThat(shop).hasToString("EUR 10 old");
        assertThat(app.getEnvironment().getProperty("shop.currency")).isEqualTo("EUR");
        assertHealthy();

        apply("shop.limit=20");
        assertThat(shop).hasToString("USD 20 new");
        await().until(() -> fleet.rejections().isEmpty() && app.getEnvironment().containsProperty("unrelated"));

        fleet.set("shop.limit=many");
        fleet.awaitRejection("shop.limit");
        app.close();
        await().until(() -> fleet.rejections().isEmpty());
    }

    @Test
    void rejectionIsOnlyLoggedIfTheAgentHasTheReleasedSchema(@TempDir Path other, CapturedOutput output) {
        String schema = ConfigTable.SCHEMA.sql();
        try (Fleet released = new Fleet(other, schema.substring(0, schema.indexOf("CREATE TABLE config_rejections")))) {
            Shop shop = released.run(Beans.class, released.agent()).getBean(Shop.class);
            released.set("shop.limit=2O");
            await().until(() -> output.getAll().contains("Failed to write to the table config_rejections"));
            assertThat(output).contains("Rejected the change of shop.limit");
            released.set("shop.limit=20");
            await().until(() -> shop.getLimit() == 20);
        }
    }

    @Test
    void eachKindOfMistakeIsRejectedAndNoValueIsShown(CapturedOutput output) {
        run();
        Map<String, String> mistakes = new LinkedHashMap<>();
        mistakes.put("shop.limit=${hunter2}", "shop.limit: ");
        mistakes.put("shop.prices.tea=hunter2", "shop.prices.tea: ");
        mistakes.put("shop.hosts[3]=hunter2", "shop.hosts[3]: ");
        mistakes.put("shop.note=hunter2", "shop.note: IllegalStateException at ");
        mistakes.put("fixed.size=hunter2", "fixed.size: ");
        mistakes.put("fixed.size=-1", "fixed.size: IllegalArgumentException at ");
        mistakes.put("fixed.typo=hunter2", "fixed.typo: no such property");
        mistakes.put("scoped.limit=hunter2", "scoped.limit: ");
        mistakes.put("lazy.limit=hunter2", "lazy.limit: ");
        mistakes.put("client.timeout=hunter2", "client.timeout: ");
        mistakes.put("client.url=${hunter2}", "client.url: a placeholder");
        mistakes.put("client.url=hunter2 :", "client.url: URISyntaxException at ");
        mistakes.put("store.login-timeout=hunter2", "store.login-timeout: ");
        mistakes.put("logging.level.com.example=hunter2", "logging.level.com.example: ");
        mistakes.forEach((mistake, rejection) -> {
            fleet.set(mistake);
            fleet.awaitRejection(rejection);
            assertThat(fleet.rejections().toString()).doesNotContain("hunter2");
            fleet.set(mistake.split("=", 2)[0], "shop.limit=10", "shop.note=old");
            await().until(() -> fleet.rejections().isEmpty());
        });
        fleet.peer.write(
                Statement.of("INSERT INTO config (key, format, value) VALUES ('a.yml', 'yaml', 'a: [hunter2')"));
        fleet.awaitRejection("a.yml: ");
        // Only these mistakes need code of the application to be found.
        assertThat(events.keys).flatMap(keys -> keys).containsOnly("shop.note", "client.timeout", "client.url");
        assertThat(app.getBean(Shop.class)).hasToString("EUR 10 old");
        assertThat(app.getBean(Client.class).timeout()).isEqualTo(1);
        assertHealthy();
        assertThat(output).doesNotContain("hunter2");
    }

    @Test
    void changeThatFailsOnlyWhenItIsAppliedIsUndone() {
        run();
        fleet.set("shop.limit=20", "refused=x");
        fleet.awaitRejection("refused, shop.limit: ");
        assertThat(app.getBean(Shop.class)).hasToString("EUR 10 old");
        assertThat(app.getEnvironment().getProperty("refused")).isNull();

        // Only one instance can exist at a time.
        fleet.set("refused", "exclusive.size=-1");
        fleet.awaitRejection("exclusive.size, shop.limit: ");
        assertThat(app.getBean(Shop.class)).hasToString("EUR 10 old");
        assertThat(app.getBean(Exclusive.class).size()).isZero();
        assertHealthy();

        fleet.set("exclusive.size=2");
        await().until(() -> fleet.rejections().isEmpty());
        assertThat(app.getBean(Exclusive.class).size()).isEqualTo(2);
    }

    @Test
    void unrelatedChangeTouchesNoBean() {
        fleet.set("shop.hosts=${random.uuid}");
        run();
        Shop shop = app.getBean(Shop.class);
        shop.calls.clear();
        apply("unrelated=x", "shop.unknown=x");
        assertThat(shop.calls).isEmpty();
        assertThat(events.keys).containsExactly(Set.of("unrelated", "shop.unknown"));
    }

    @Test
    void wrappedDataSourceIsLeftAlone() {
        run();
        apply("unrelated=x");
        assertThat(app.getBean(Store.class).getUrl()).isEqualTo("jdbc:sqlite:first");
        apply("store.login-timeout=7");
        assertThat(app.getBean(Wrapping.class).store.getLoginTimeout()).isEqualTo(1);
        assertThat(AopProxyUtils.getSingletonTarget(app.getBean(Store.class)))
                .isSameAs(app.getBean(Wrapping.class).store);
        assertHealthy();
    }

    @Test
    void onlyChangedPropertiesAreSetAndNeverToADefaultInBetween() {
        fleet.set("shop.hosts=a,b", "shop.prices.tea=1", "shop.prices.milk=2", "shop.nested.limit=${base}", "base=1");
        run("--spring.main.lazy-initialization=true");
        Shop shop = app.getBean(Shop.class);
        List<String> hosts = shop.getHosts();
        Map<String, Integer> prices = shop.getPrices();
        shop.calls.clear();

        apply("shop.limit=20", "shop.hosts=c", "shop.prices.tea", "base=2", "shop.code=x");
        assertThat(shop.calls).containsExactlyInAnyOrder("limit 20", "code x", "init");
        assertThat(shop.getHosts()).containsExactly("c");
        assertThat(shop.getPrices()).isEqualTo(Map.of("milk", 2));
        assertThat(shop.getNested().getLimit()).isEqualTo(2);
        // A reader that iterates over these is not disturbed.
        assertThat(hosts).containsExactly("a", "b");
        assertThat(prices).hasSize(2);

        shop.calls.clear();
        apply("shop.limit", "shop.hosts", "shop.prices.milk", "shop.code");
        assertThat(shop.calls).containsExactlyInAnyOrder("limit 5", "code none", "init");
        assertThat(shop).hasToString("EUR 5 old");
        assertThat(shop.getHosts()).containsExactly("localhost");
        assertThat(shop.getPrices()).isEmpty();
    }

    @Test
    void beansOfOtherKindsFollowChanges() {
        fleet.set("labels.a=1", "labels.b=2", "made.limit=1");
        run();
        apply("labels.a", "labels.c=3", "made.limit", "proxied.limit=2", "scoped.limit=3", "shared.limit=4");
        assertThat(app.getBean("labels")).isEqualTo(Map.of("b", "2", "c", "3"));
        assertThat(List.of("made", "proxied", "scoped", "shared"))
                .map(name -> app.getBean(name, Limit.class).getLimit())
                .containsExactly(42, 2, 3, 4);
    }

    @Test
    void proxyFollowsChangesAfterSpringCloudHasReplacedItsTarget() {
        fleet.set("shop.currency=EUR", "shop.limit=10");
        app = fleet.run(ProxiedShop.class);
        events = app.getBean(Events.class);
        assertThat(app.getBean(ConfigurationPropertiesRebinder.class).rebind("proxied"))
                .isTrue();
        apply("shop.limit", "shop.note=new");
        assertThat(app.getBean(Shop.class)).hasToString("EUR 5 new");
    }

    @Import({Wrapping.class, Events.class})
    static class ProxiedShop {

        @Bean
        Shop proxied() {
            return new Shop();
        }
    }

    @Test
    void manualRefreshAppliesTheTableAndOtherSources() {
        run("--corrosion.config.refresh=false", fleet.agent());
        Shop shop = app.getBean(Shop.class);
        fleet.set("shop.limit=20");
        TestPropertyValues.of("shop.note=manual").applyTo(app);
        assertThat(app.getBean(ContextRefresher.class).refresh()).containsExactly("shop.limit");
        assertThat(shop).hasToString("EUR 20 manual");
        EnvironmentManager manager = new EnvironmentManager(app.getEnvironment());
        manager.setApplicationEventPublisher(app);
        manager.setProperty("shop.currency", "CHF");
        assertThat(shop).hasToString("CHF 20 manual");
    }

    @Test
    void overridingPropertiesOfThePlaceholderConfigurerWinAsAtAStart() {
        Shop shop = fleet.run(LocalOverride.class).getBean(Shop.class);
        fleet.set("shop.limit=20", "shop.note=new");
        await().until(() -> "new".equals(shop.getNote()));
        assertThat(shop.getLimit()).isEqualTo(7);
    }

    @EnableConfigurationProperties(Shop.class)
    static class LocalOverride {

        @Bean
        static PropertySourcesPlaceholderConfigurer configurer() {
            Properties local = new Properties();
            local.setProperty("shop.limit", "7");
            PropertySourcesPlaceholderConfigurer configurer = new PropertySourcesPlaceholderConfigurer();
            configurer.setProperties(local);
            configurer.setLocalOverride(true);
            return configurer;
        }
    }

    @Configuration
    @EnableConfigurationProperties({Shop.class, Fixed.class})
    static class Beans {

        private final Limit shared = new Limit();
        private final Set<String> taken = ConcurrentHashMap.newKeySet();

        @Bean
        static Wrapping wrapping() {
            return new Wrapping();
        }

        @Bean
        Events events() {
            return new Events();
        }

        @Bean
        @ConfigurationProperties("store")
        Store store() {
            Store store = new Store();
            store.setUrl("jdbc:sqlite:first");
            return store;
        }

        @Bean
        @ConfigurationProperties("labels")
        Map<String, String> labels() {
            return new ConcurrentHashMap<>();
        }

        @Bean
        @ConfigurationProperties("made")
        Limit made() {
            Limit limit = new Limit();
            limit.setLimit(42);
            return limit;
        }

        @Bean
        @ConfigurationProperties("proxied")
        Limit proxied() {
            return new Limit();
        }

        @Bean
        @ConfigurationProperties("shared")
        Limit shared() {
            return shared;
        }

        @Bean
        @Lazy
        @ConfigurationProperties("lazy")
        Limit lazy() {
            return new Limit();
        }

        @Bean
        @RefreshScope
        @ConfigurationProperties("scoped")
        Limit scoped() {
            return new Limit();
        }

        @Bean
        @RefreshScope
        Client client(@Value("${client.url:local}") String url) {
            return new Client(URI.create(url));
        }

        @Bean
        @RefreshScope
        Exclusive exclusive(@Value("${exclusive.size:0}") int size) {
            return new Exclusive(taken, size);
        }
    }

    /** Puts beans behind proxies, as libraries for metrics do. */
    static class Wrapping implements BeanPostProcessor {

        Store store;

        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            if (bean instanceof Store first && store == null) {
                store = first;
            }
            if (!(bean instanceof Store) && !name.equals("proxied")) {
                return bean;
            }
            ProxyFactory factory = new ProxyFactory(bean);
            factory.setProxyTargetClass(true);
            return factory.getProxy();
        }
    }

    static class Store extends SQLiteDataSource {

        private int timeout = 1;

        @Override
        public int getLoginTimeout() {
            return timeout;
        }

        @Override
        public void setLoginTimeout(int seconds) {
            timeout = seconds;
        }
    }

    static class Events {

        final List<Set<String>> keys = new CopyOnWriteArrayList<>();
        final AtomicInteger refreshes = new AtomicInteger();

        @EventListener
        void changed(EnvironmentChangeEvent event) {
            keys.add(Set.copyOf(event.getKeys()));
            if (event.getSource() instanceof ConfigurableApplicationContext context
                    && context.getEnvironment().containsProperty("refused")) {
                throw new IllegalStateException();
            }
        }

        @EventListener(RefreshScopeRefreshedEvent.class)
        void refreshed() {
            refreshes.incrementAndGet();
        }
    }

    static class Client {

        final URI url;

        @Value("${client.timeout:1}")
        int timeout;

        Client(URI url) {
            this.url = url;
        }

        int timeout() {
            return timeout;
        }
    }

    /** Holds something that only one instance can have, like a port. */
    static class Exclusive implements AutoCloseable {

        private final Set<String> taken;
        private final int size;

        Exclusive(Set<String> taken, int size) {
            if (!taken.isEmpty()) {
                throw new IllegalStateException("in use");
            }
            if (size < 0) {
                throw new IllegalArgumentException("negative");
            }
            taken.add("port");
            this.taken = taken;
            this.size = size;
        }

        int size() {
            return size;
        }

        @Override
        public void close() {
            taken.clear();
        }
    }

    static class Limit {

        private int limit;

        public int getLimit() {
            return limit;
        }

        public void setLimit(int limit) {
            this.limit = limit;
        }
    }

    @ConfigurationProperties(prefix = "fixed", ignoreUnknownFields = false)
    record Fixed(@DefaultValue("1") int size) {
        Fixed {
            if (size < 0) {
                throw new IllegalArgumentException("negative");
            }
        }
    }

    @ConfigurationProperties("shop")
    static class Shop {

        final List<String> calls = new CopyOnWriteArrayList<>();
        private final Map<String, Integer> prices = new LinkedHashMap<>();
        private final Limit nested = new Limit();
        private List<String> hosts = new ArrayList<>(List.of("localhost"));
        private String currency;
        private int limit = 5;
        private String note;
        String code = "none";

        @PostConstruct
        void init() {
            calls.add("init");
            if ("hunter2".equals(note)) {
                throw new IllegalStateException("Invalid note " + note);
            }
        }

        public String getCurrency() {
            return currency;
        }

        public void setCurrency(String currency) {
            calls.add("currency " + currency);
            this.currency = currency;
        }

        public int getLimit() {
            return limit;
        }

        public void setLimit(int limit) {
            calls.add("limit " + limit);
            this.limit = limit;
        }

        public String getNote() {
            return note;
        }

        public void setNote(String note) {
            calls.add("note " + note);
            this.note = note;
        }

        void setCode(String code) {
            calls.add("code " + code);
            this.code = code;
        }

        public List<String> getHosts() {
            return hosts;
        }

        public void setHosts(List<String> hosts) {
            this.hosts = hosts;
        }

        public Map<String, Integer> getPrices() {
            return prices;
        }

        public Limit getNested() {
            return nested;
        }

        @Override
        public String toString() {
            return currency + " " + limit + " " + note;
        }
    }
}
