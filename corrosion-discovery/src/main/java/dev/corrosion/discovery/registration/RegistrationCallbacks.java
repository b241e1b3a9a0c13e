package dev.corrosion.discovery.registration;

import dev.corrosion.Internal;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.serviceregistry.RegistrationLifecycle;
import org.springframework.cloud.client.serviceregistry.RegistrationManagementLifecycle;

/**
 * Calls the {@link RegistrationLifecycle} beans in order. An exception aborts a registration, but not a deregistration.
 */
@Internal
public final class RegistrationCallbacks {

    private static final Logger log = LoggerFactory.getLogger(RegistrationCallbacks.class);

    private final List<RegistrationLifecycle<? super CorrosionRegistration>> beans;

    /**
     * Creates the callbacks. Beans that implement {@link RegistrationManagementLifecycle} are also called for the
     * management server.
     */
    public RegistrationCallbacks(List<RegistrationLifecycle<? super CorrosionRegistration>> beans) {
        this.beans = List.copyOf(beans);
    }

    void ofService(Consumer<RegistrationLifecycle<? super CorrosionRegistration>> call) {
        beans.forEach(call);
    }

    void ofManagement(Consumer<RegistrationManagementLifecycle<? super CorrosionRegistration>> call) {
        for (RegistrationLifecycle<? super CorrosionRegistration> bean : beans) {
            if (bean instanceof RegistrationManagementLifecycle<? super CorrosionRegistration> management) {
                call.accept(management);
            }
        }
    }

    /** Logs exceptions, since they must not prevent the shutdown. */
    static <T> Consumer<T> safely(Consumer<T> call) {
        return bean -> {
            try {
                call.accept(bean);
            } catch (RuntimeException e) {
                log.warn("Registration callback failed during deregistration", e);
            }
        };
    }
}
