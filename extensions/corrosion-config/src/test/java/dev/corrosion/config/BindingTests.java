package dev.corrosion.config;

import static dev.corrosion.config.BindingOracle.REFUSED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.config.EveryKindOfBean.Cart;
import jakarta.annotation.PostConstruct;
import jakarta.validation.Valid;
import jakarta.validation.constraints.Size;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.web.WebProperties;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Name;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClientsProperties;
import org.springframework.cloud.gateway.filter.factory.SecureHeadersProperties;
import org.springframework.util.Assert;
import org.springframework.validation.annotation.Validated;

/**
 * Tests accessors that do more than store a value. In a script, a semicolon ends a change, a key alone is deleted, {@code !} has the
 * change rolled back, and {@code start} creates the bean again.
 */
@Tag("medium")
@NullUnmarked
class BindingTests {

    private static BindingOracle oracle;

    @BeforeAll
    static void start(@TempDir Path directory) {
        oracle = new BindingOracle(directory);
    }

    @AfterAll
    static void close() {
        oracle.close();
    }

    private static void run(Class<?> type, String script) {
        String prefix = type.getAnnotation(ConfigurationProperties.class).value() + ".";
        oracle.faults.clear();
        oracle.restarts.clear();
        assertThat(oracle.begin(type)).isTrue();
        for (String change : script.split("; ", -1)) {
            if (change.equals("start")) {
                oracle.restart();
            } else {
                oracle.change(Stream.of(change.split(" "))
                        .map(row -> row.equals("!") ? REFUSED : prefix + row)
                        .toArray(String[]::new));
            }
        }
        assertThat(oracle.faults).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "name=a !; name=a; name; name=b; start; name",
                "allow=a+ !; allow=b; allow=(; allow=c !; start; allow",
                "timeout=1s !; timeout=2s; timeout=3s !; timeout",
                "port=1 !; port=-1; port=2; port",
                "url=https://a !; url=http://a; url=https://b !; url",
                "both=1 write=2; both=3; write; write=4; start; both; write",
                "unit=10 weight=2; unit=100; unit; weight",
                "headers.a=1; start; headers.a headers.b=2; headers.b",
                "fixed=a; fixed=b; copied=b; version=2; version=1; version",
                "guarded=b; start; guarded=c !; guarded",
                "pool.limit=1; pool.limit=2 !; start; pool.limit=3; pool.limit",
                "queue= queue.limit=1; queue.limit=2; name=a; queue queue.limit",
                "proxy=a !; proxy=a; start; proxy",
                "counter=1; counter=2 !; counter"
            })
    void beanEqualsAFreshlyBoundOne(String script) {
        run(Unusual.class, script);
        assertThat(oracle.restarts).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "token=a !",
                "peer=a !",
                "token=a; token",
                "rule=a; rule=b",
                "rule=a; rule",
                "url=https://a; url=http://a",
                "label=a; label="
            })
    void valueThatMayHaveStayedNeedsARestart(String script) {
        run(Unusual.class, script);
        assertThat(oracle.restarts).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "refilled=b; refilled=c !; start; refilled=c; refilled",
                "viewed=b; viewed; viewed=c; start; viewed=d !; viewed; viewed=e",
                "renamed=b; start; renamed=c !; renamed",
                "sorted.a=2; sorted.B=3; start; sorted.a; sorted.B",
                "max.size=1; max.size=2 !; start; max.size",
                "cloned.size=1; cloned.size=2 !; cloned.size=10; start; cloned.size=3; cloned.size",
                "carts.a.size=1 carts.b.size=2; carts.a.size=10; start; carts.a.size !; carts.a.size; carts.b.size",
                "range.from=1; range.to=2 !; start; range.to=3; range.from; range.to",
                "ports=1,2; ports=x; start; ports=3 !; ports",
                "limited=1 queue.limit=2; limited=3; limited=4 !; queue.limit; limited",
                "inner.name=cipher:a refilled[0]=cipher:b; start; inner.name=cipher:c !; inner.name=d; refilled[0]",
                "lazy.size=1 !; lazy.size=2; start; lazy.size",
                "pattern=a; pattern=b !; start; pattern",
                "inner.port=1 inner.pool.limit=1; start; inner.pool.limit; inner.port=-1; inner.port"
            })
    void containersAndNestedObjectsEqualFreshlyBoundOnes(String script) {
        run(Composed.class, script);
        assertThat(oracle.restarts).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "inner.port=-1 inner.name=a ports=1, inner.port",
        "inner.version=2 inner.name=a, inner.version",
        "more[0].port=-1 more[0].name=a, more[0].port",
        "max.size=-1 ports=1, max.size",
        "refilled[0]=bad ports=1, refilled[0]"
    })
    void rejectionNamesOnlyTheKeyWhoseSetterHasFailed(String change, String key) {
        run(Composed.class, change);
        assertThat(oracle.failure).hasMessageStartingWith("Rejected the change of composed." + key + ": ");
    }

    @Test
    void clientsOfTheLoadBalancerFollowTheDefaults() {
        run(
                LoadBalancerClientsProperties.class,
                "clients.orders.retry.enabled=true KEY=true; start; KEY=false; KEY=true !; KEY=true; KEY"
                        .replace("KEY", "retry.retry-on-all-operations"));
        assertThat(oracle.restarts).isEmpty();
    }

    @Test
    void constraintSeesWhatTheSetterIsKnownToMakeOfAValue() {
        run(Normalized.class, "code=a-; start; code=a-b; code=abc; code");
    }

    @Test
    void flagThatSeveralSettersRaiseStaysUntilTheLastIsDeleted() {
        run(
                WebProperties.class,
                "KEY.cache=false KEY.enabled=true; KEY.cache; KEY.enabled".replace("KEY", "resources.chain"));
        assertThat(oracle.restarts).isEmpty();
    }

    @Test
    void deeplyNestedPropertyFollowsChanges() {
        run(WebProperties.class, "KEY=true; start; KEY".replace("KEY", "resources.chain.strategy.content.enabled"));
    }

    @Test
    void setWithTwoNamesGetsItsDefaultBack() {
        run(SecureHeadersProperties.class, "disable=a disabled-headers=a; start; disable; disabled-headers");
    }

    @Test
    void getterThatHasCachedTheValueNeedsARestart() {
        run(Caching.class, "pattern=a; pattern");
        assertThat(oracle.restarts).hasSize(1);
    }

    @Test
    void beanThatIsAMapGetsNoRejectedEntry() {
        run(Labels.class, "a=1; start; b=2 !; a=2 c=x; a");
        assertThat(oracle.restarts).isEmpty();
    }

    @ConfigurationProperties("labels")
    static class Labels extends HashMap<String, Integer> {}

    @ConfigurationProperties("caching")
    static class Caching {

        String pattern;
        Pattern compiled;

        @PostConstruct
        void use() {
            getPattern();
        }

        Pattern getPattern() {
            if (compiled == null && pattern != null) {
                compiled = Pattern.compile(pattern);
            }
            return compiled;
        }

        void setPattern(String pattern) {
            this.pattern = pattern;
            compiled = null;
        }
    }

    @Validated
    @ConfigurationProperties("composed")
    static class Composed {

        final List<String> refilled = new ArrayList<>(List.of("a"));
        final List<String> viewed = new ArrayList<>(List.of("a"));
        final List<String> view = Collections.unmodifiableList(viewed);
        final Map<String, Integer> sorted = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        final Map<String, @Valid Cart> carts = new HashMap<>();
        final List<Unusual> more = new ArrayList<>();
        final Unusual inner = new Unusual();
        List<String> otherName = new ArrayList<>(List.of("a"));
        EveryKindOfBean.Range range = new EveryKindOfBean.Range(0, 9);
        int[] ports = {80};
        String pattern = "none";
        Pattern compiled;
        Cart lazy;
        ChangeTests.Limit queue = new ChangeTests.Limit();

        @Valid Cart cloned = new Cart();

        @Name("max.size")
        int limit;

        @PostConstruct
        void use() {
            compiled = compiled == null ? Pattern.compile(pattern) : compiled;
            getLazy();
        }

        void setPattern(String pattern) {
            this.pattern = pattern;
            compiled = null;
        }

        List<String> getRefilled() {
            return refilled;
        }

        void setRefilled(List<String> values) {
            Assert.isTrue(!values.contains("bad"), "bad");
            refilled.clear();
            refilled.addAll(values);
        }

        List<String> getViewed() {
            return view;
        }

        void setViewed(List<String> values) {
            viewed.clear();
            viewed.addAll(values);
        }

        List<String> getRenamed() {
            return otherName;
        }

        void setRenamed(List<String> values) {
            otherName = values;
        }

        Map<String, Integer> getSorted() {
            return sorted;
        }

        Map<String, Cart> getCarts() {
            return carts;
        }

        List<Unusual> getMore() {
            return more;
        }

        Unusual getInner() {
            return inner;
        }

        EveryKindOfBean.Range getRange() {
            return range;
        }

        void setRange(EveryKindOfBean.Range range) {
            this.range = range;
        }

        void setPorts(int[] ports) {
            this.ports = ports.clone();
        }

        void setLimit(int limit) {
            Assert.isTrue(limit >= 0, "negative");
            this.limit = limit;
        }

        void setLimited(int limit) {
            queue = new ChangeTests.Limit();
            queue.setLimit(limit);
        }

        int getLimited() {
            return queue.getLimit();
        }

        ChangeTests.Limit getQueue() {
            return queue;
        }

        Cart getLazy() {
            lazy = lazy == null ? new Cart() : lazy;
            return lazy;
        }

        Cart getCloned() {
            return cloned;
        }

        void setCloned(Cart cart) {
            cloned = new Cart();
            cloned.setSize(cart.getSize());
        }
    }

    static class Client {
        String proxy;
        String peer;
    }

    @Validated
    @ConfigurationProperties("normalized")
    static class Normalized {

        @Size(max = 2) String code;

        void setCode(String code) {
            this.code = code.replace("-", "");
        }
    }

    @ConfigurationProperties("unusual")
    static class Unusual {

        final Map<String, String> headers = new HashMap<>();
        final List<String> fixed = List.of("a");
        final List<String> copied = new ArrayList<>();
        final List<String> guarded = Collections.synchronizedList(new ArrayList<>(List.of("a")));
        final List<String> rules = new ArrayList<>();
        final AtomicReference<String> token = new AtomicReference<>();
        final AtomicInteger counter = new AtomicInteger();
        final ChangeTests.Limit queue = new ChangeTests.Limit();
        ChangeTests.Limit pool = new ChangeTests.Limit();
        Pattern allow = Pattern.compile("none");
        final Client client = new Client();
        String proxy;
        String peer;
        Duration timeout;
        String name;
        String label = "none";
        String url;
        boolean secure;
        int port;
        int read;
        int write;
        int unit = 1;
        int grams;

        String getName() {
            return name;
        }

        void setName(String name) {
            this.name = name.trim();
        }

        Pattern getAllow() {
            return allow;
        }

        void setAllow(String allow) {
            this.allow = Pattern.compile(allow);
        }

        Optional<Duration> getTimeout() {
            return Optional.ofNullable(timeout);
        }

        void setTimeout(Duration timeout) {
            this.timeout = timeout;
        }

        void setPort(int port) {
            Assert.isTrue(port > 0, "not positive");
            this.port = port;
        }

        void setUrl(String url) {
            this.url = url;
            secure |= url.startsWith("https");
        }

        void setLabel(String label) {
            this.label = label.isEmpty() ? this.label : label;
        }

        void setBoth(int both) {
            read = both;
            write = both;
        }

        void setWrite(int write) {
            this.write = write;
        }

        void setUnit(int unit) {
            this.unit = unit;
        }

        void setWeight(int weight) {
            grams = weight * unit;
        }

        Map<String, String> getHeaders() {
            return headers;
        }

        void setHeaders(Map<String, String> more) {
            headers.putAll(more);
        }

        List<String> getFixed() {
            return fixed;
        }

        List<String> getCopied() {
            return new ArrayList<>(copied);
        }

        List<String> getGuarded() {
            return guarded;
        }

        int getVersion() {
            return 1;
        }

        ChangeTests.Limit getQueue() {
            return queue;
        }

        ChangeTests.Limit getPool() {
            ChangeTests.Limit copy = new ChangeTests.Limit();
            copy.setLimit(pool.getLimit());
            return copy;
        }

        void setPool(ChangeTests.Limit pool) {
            this.pool = pool;
        }

        int getCounter() {
            return counter.get();
        }

        void setCounter(int value) {
            counter.set(value);
        }

        void setToken(String value) {
            token.set(value.trim());
        }

        String getProxy() {
            return proxy;
        }

        void setProxy(String proxy) {
            this.proxy = proxy;
            client.proxy = proxy;
        }

        void setPeer(String peer) {
            this.peer = peer;
            client.peer = peer;
        }

        void setRule(String rule) {
            rules.add(rule);
        }
    }
}
