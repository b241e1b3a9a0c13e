package dev.corrosion.spring.listener;

import dev.corrosion.Statement;
import dev.corrosion.delivery.DeliveryOptions;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Values of a {@link CorrosionListener} annotation.
 *
 * @param name empty if there is none
 * @param group application to which the name of a shared listener belongs; empty if there is none
 */
record ListenerSettings(
        Statement query,
        String name,
        Delivery delivery,
        List<String> key,
        int concurrency,
        String group,
        StartFrom startFrom) {

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    ListenerSettings withQuery(Statement other) {
        return new ListenerSettings(other, name, delivery, key, concurrency, group, startFrom);
    }

    DeliveryOptions.Kind kind(ListenerMethod method) {
        if (method.isScheduled()) {
            return DeliveryOptions.Kind.RUNS;
        }
        return switch (startFrom) {
            case EXISTING_ROWS -> DeliveryOptions.Kind.ALL_ROWS;
            case NOW -> DeliveryOptions.Kind.NEW_ROWS;
            case UNSPECIFIED -> DeliveryOptions.Kind.UNDECIDED;
        };
    }

    /** @throws InvalidListenerException if they do not fit the method */
    void check(ListenerMethod method) {
        boolean isShared = delivery == Delivery.ONE_INSTANCE;
        if (isShared && name.isEmpty()) {
            throw invalid(
                    method, "delivery = ONE_INSTANCE needs a name, under which the cluster remembers what was handled");
        }
        if (!name.isEmpty()) {
            checkName(method.name(), name);
        }
        if (!name.isEmpty() && !method.takesChanges()) {
            throw invalid(method, "with a name, its parameter must be Change<T>");
        }
        if (!isShared && (method.takesContext() || !key.isEmpty() || concurrency != 1)) {
            throw invalid(method, "DeliveryContext, key and concurrency need delivery = ONE_INSTANCE");
        }
        if (!isShared && (!group.isEmpty() || startFrom == StartFrom.NOW)) {
            throw invalid(method, "group and startFrom need delivery = ONE_INSTANCE");
        }
        if (concurrency < 1) {
            throw invalid(method, "its concurrency must be at least 1");
        }
    }

    static void checkName(String method, String name) {
        if (!NAME.matcher(name).matches()) {
            throw new InvalidListenerException(
                    method,
                    "its name '" + name + "' must have 1 to 64 letters, digits, dots, hyphens or underscores",
                    null);
        }
    }

    private static InvalidListenerException invalid(ListenerMethod method, String reason) {
        return new InvalidListenerException(method.name(), reason, null);
    }
}
