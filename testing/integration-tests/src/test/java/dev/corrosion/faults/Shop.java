package dev.corrosion.faults;

import jakarta.validation.constraints.Max;
import java.util.function.Consumer;
import org.jspecify.annotations.NullUnmarked;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.validation.annotation.Validated;

/** The application of callers and providers, which reads the same three properties in each of Spring's ways. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableConfigurationProperties(Shop.PriceProperties.class)
@NullUnmarked
class Shop {

    static final String PLACEHOLDERS = "${price.currency:} ${price.limit:0} ${price.note:}";

    /** Keeps the values of the start. */
    @Bean
    Price initialPrice(@Value(PLACEHOLDERS) String text) {
        return new Price(text);
    }

    @Bean
    @RefreshScope
    Price refreshedPrice(@Value(PLACEHOLDERS) String text) {
        return new Price(text);
    }

    static class Price {

        private final String text;

        Price(String text) {
            this.text = text;
        }

        public String text() {
            return text;
        }
    }

    @ConfigurationProperties("price")
    @Validated
    static class PriceProperties {

        /** Is told each value that is set, so that none escapes between two reads. */
        private volatile Consumer<Object> observer = value -> {};

        private volatile String currency;

        @Max(999) private volatile int limit;

        private volatile String note;

        void observe(Consumer<Object> observer) {
            this.observer = observer;
        }

        String text() {
            return currency + " " + limit + " " + note;
        }

        public String getCurrency() {
            return currency;
        }

        public void setCurrency(String currency) {
            this.currency = currency;
            observer.accept(currency);
        }

        public int getLimit() {
            return limit;
        }

        public void setLimit(int limit) {
            this.limit = limit;
            observer.accept(limit);
        }

        public String getNote() {
            return note;
        }

        public void setNote(String note) {
            this.note = note;
            observer.accept(note);
        }
    }
}
