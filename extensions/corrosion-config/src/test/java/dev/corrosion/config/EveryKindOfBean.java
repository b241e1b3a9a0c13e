package dev.corrosion.config;

import jakarta.annotation.PostConstruct;
import jakarta.validation.Valid;
import jakarta.validation.constraints.AssertTrue;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.convert.converter.Converter;
import org.springframework.core.env.Environment;
import org.springframework.validation.annotation.Validated;

/** An application that reads properties in each way that follows a refresh, and the values that a test may give them. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties({EveryKindOfBean.Shop.class, EveryKindOfBean.Fixed.class})
@NullUnmarked
class EveryKindOfBean {

    /** The values of a key, of which the last one is wrong in most cases. */
    static final Map<String, List<String>> VALUES = new TreeMap<>(Map.ofEntries(
            Map.entry("shop.min", List.of("0", "5", "${base:3}", "x")),
            Map.entry("shop.max", List.of("4", "20", "100")),
            Map.entry("shop.timeout", List.of("3", "2m", "", "soon")),
            Map.entry("shop.pattern", List.of("a+", "b", "(")),
            Map.entry("shop.hosts", List.of("a,b", "c", "")),
            Map.entry("shop.prices.tea", List.of("2", "3", "free")),
            Map.entry("shop.prices.milk", List.of("4", "5")),
            Map.entry("shop.cart.size", List.of("1", "9", "10")),
            Map.entry("shop.optional.size", List.of("2", "3", "10")),
            Map.entry("shop.carts[0].size", List.of("4", "5", "10")),
            Map.entry("shop.range.from", List.of("1", "2", "x")),
            Map.entry("shop.range", List.of("1-2", "3-4", "5")),
            Map.entry("shop.note", List.of("a", "b", "bad")),
            Map.entry("base", List.of("1", "2", "x")),
            Map.entry("strict.size", List.of("1", "2")),
            Map.entry("strict.sise", List.of("1")),
            Map.entry("lenient.size", List.of("1", "x")),
            Map.entry("labels.a", List.of("1", "2", "x")),
            Map.entry("fixed.size", List.of("1", "2", "0")),
            Map.entry("scoped.size", List.of("1", "2", "x")),
            Map.entry("limit", List.of("1", "2", "x")),
            Map.entry("logging.level.com.shop", List.of("DEBUG", "off", "loud")),
            Map.entry("logging.level.sql", List.of("WARN", "ERROR")),
            Map.entry("logging.level.stock", List.of("WARN", "TRACE")),
            Map.entry("logging.group.stock", List.of("com.stock.a", "com.stock.a,com.stock.b"))));

    static final List<String> LOGGERS = List.of("com.shop", "org.hibernate.SQL", "stock", "com.stock.a", "com.stock.b");

    /** What constructors, setters and listeners have done outside their beans. */
    private final Map<String, Object> shared = new ConcurrentSkipListMap<>();

    @Autowired
    private Environment environment;

    static String describe(ApplicationContext app) {
        return Stream.of(
                        app.getBean(Shop.class),
                        app.getBean("strict"),
                        app.getBean("lenient"),
                        new TreeMap<>((Map<?, ?>) app.getBean("labels")),
                        app.getBean("scoped", Cart.class).getSize(),
                        app.getBean(Text.class).text(),
                        app.getBean(EveryKindOfBean.class).shared)
                .map(String::valueOf)
                .collect(Collectors.joining("\n"));
    }

    @Bean
    @ConfigurationPropertiesBinding
    static Converter<String, Range> ranges() {
        return text -> new Range(Integer.parseInt(text.split("-", 2)[0]), Integer.parseInt(text.split("-", 2)[1]));
    }

    @Bean
    @ConfigurationProperties(prefix = "strict", ignoreUnknownFields = false)
    Cart strict() {
        shared.merge("instances", "+", (before, more) -> before + "+");
        return new Cart() {
            {
                setSize(7);
            }

            @Override
            public void setSize(int size) {
                super.setSize(size);
                shared.put("size", size);
            }
        };
    }

    @Bean
    @ConfigurationProperties(prefix = "lenient", ignoreInvalidFields = true)
    Cart lenient() {
        return new Cart();
    }

    @Bean
    @ConfigurationProperties("labels")
    Map<String, Integer> labels() {
        return new ConcurrentHashMap<>(Map.of("a", 0, "b", 0));
    }

    @Bean
    @RefreshScope
    @ConfigurationProperties("scoped")
    Cart scoped() {
        return new Cart();
    }

    @Bean
    @RefreshScope
    Text limit() {
        return new Text(String.valueOf(environment.getProperty("limit", Integer.class, 0)));
    }

    record Range(int from, int to) {}

    @Validated
    @ConfigurationProperties("fixed")
    record Fixed(@DefaultValue("1") @Min(1) int size) {}

    static class Cart {

        @Max(9) private int size;

        public int getSize() {
            return size;
        }

        public void setSize(int size) {
            this.size = size;
        }

        @Override
        public String toString() {
            return "cart " + size;
        }
    }

    @Validated
    @ConfigurationProperties("shop")
    static class Shop {

        private final Map<String, Integer> prices = new TreeMap<>(Map.of("tea", 1));
        private final List<@Valid Cart> carts = new ArrayList<>();

        @Valid private final Cart cart = new Cart();

        /** Without {@code @Valid}, so that its constraint does not count. */
        private Cart optional;

        private int min = 1;

        @Max(99) private int max = 10;

        @DurationUnit(ChronoUnit.SECONDS)
        private Duration timeout = Duration.ofSeconds(1);

        private Pattern pattern = Pattern.compile(".*");
        private List<String> hosts = List.of("localhost");
        private Range range = new Range(0, 9);
        private String note;
        private String heading;

        @PostConstruct
        void init() {
            if ("bad".equals(note)) {
                throw new IllegalStateException();
            }
            heading = "note " + note;
        }

        @AssertTrue public boolean isOrdered() {
            return min <= max;
        }

        Map<String, Integer> getPrices() {
            return prices;
        }

        List<Cart> getCarts() {
            return carts;
        }

        Cart getCart() {
            return cart;
        }

        Cart getOptional() {
            return optional;
        }

        void setOptional(Cart optional) {
            this.optional = optional;
        }

        void setMin(int min) {
            this.min = min;
        }

        void setMax(int max) {
            this.max = max;
        }

        void setTimeout(Duration timeout) {
            this.timeout = timeout;
        }

        String getPattern() {
            return pattern.pattern();
        }

        void setPattern(String pattern) {
            this.pattern = Pattern.compile(pattern);
        }

        void setHosts(List<String> hosts) {
            this.hosts = hosts;
        }

        void setRange(Range range) {
            this.range = range;
        }

        void setNote(String note) {
            this.note = note;
        }

        @Override
        public String toString() {
            return Arrays.asList(prices, carts, cart, optional, min, max, timeout, pattern, hosts, range, heading)
                    .toString();
        }
    }
}
