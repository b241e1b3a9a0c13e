package dev.corrosion.spring.autoconfigure.settings;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.handler.IgnoreErrorsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.unit.DataSize;

/** Refuses small numbers without a unit. Spring takes them for milliseconds or bytes, where seconds or megabytes were probably meant. */
public final class MissingUnits {

    /** Properties for which some tens of milliseconds make sense. */
    private static final Pattern SHORT_TIMES = Pattern.compile("probe|gossip|retry");

    private static final Pattern POSITIVE_NUMBER = Pattern.compile("[1-9][0-9]*");

    private MissingUnits() {}

    /**
     * Binds the properties again, since their records do not tell how a value was written. Errors are left to the first binding,
     * which also has the converters of the application.
     */
    public static void refuse(Binder binder, String prefix, Class<?> properties) {
        List<String> small = new ArrayList<>();
        binder.bind(prefix, Bindable.of(properties), new IgnoreErrorsBindHandler() {
            @Override
            public Object onSuccess(
                    ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object value) {
                if (isSmall(name.toString(), value)) {
                    small.add(name.toString());
                }
                return value;
            }
        });
        for (String name : small) {
            String text = binder.bind(name, String.class).orElseGet(() -> "").strip();
            PropertyCheck.below("")
                    .require(
                            !POSITIVE_NUMBER.matcher(text).matches(),
                            name,
                            text,
                            "needs a unit, as in 500ms, 30s, 24h or 8MB; without one, it would be milliseconds or bytes");
        }
    }

    private static boolean isSmall(String name, Object value) {
        if (value instanceof Duration time) {
            return time.compareTo(Duration.ofMillis(SHORT_TIMES.matcher(name).find() ? 10 : 100)) < 0;
        }
        DataSize least = name.contains("journal") ? DataSize.ofMegabytes(1) : DataSize.ofKilobytes(1);
        return value instanceof DataSize size && size.compareTo(least) < 0;
    }
}
