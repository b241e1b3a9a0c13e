package dev.corrosion.spring.autoconfigure.readiness;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.ReadinessState;

/**
 * Spring Boot's record of availability, which probes read. {@link NodeReadiness} can only revoke an event after it was published, and
 * a single successful probe in between would let a rollout go on.
 */
public final class GatedAvailability extends ApplicationAvailabilityBean {

    private volatile BooleanSupplier refuses = () -> false;

    void refuseWhile(BooleanSupplier condition) {
        refuses = condition;
    }

    @Override
    public <S extends AvailabilityState> @Nullable AvailabilityChangeEvent<S> getLastChangeEvent(Class<S> type) {
        return type == ReadinessState.class && refuses.getAsBoolean()
                ? new AvailabilityChangeEvent<>(this, type.cast(ReadinessState.REFUSING_TRAFFIC))
                : super.getLastChangeEvent(type);
    }
}
