package dev.corrosion.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.discovery.CorrosionServiceInstance;
import dev.corrosion.discovery.Standing;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.NullUnmarked;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.env.Environment;

/**
 * What the applications must show. No verdict depends on timing: a check either holds under any scheduling, or waits for a state that must
 * come.
 */
@NullUnmarked
final class Oracle {

    enum Check {
        /**
         * At each call of a setter, and after each step: a {@code @ConfigurationProperties} bean has no default
         * and no rejected value.
         */
        WRITTEN_VALUES,
        /**
         * After each start and refresh: the beans and the environment each have the values of one valid
         * transaction.
         */
        WHOLE_CHANGES,
        /** At each start with a valid table: the application starts, whatever its own copy has. */
        STARTS,
        /**
         * At such a start, if all running peers are current: {@code @Value} has the values of the table, or the
         * log warns of the local copy.
         */
        STARTS_CURRENT,
        /** From a failed write until the disk recovers: health is DOWN. */
        DOWN_WHILE_FULL,
        /**
         * At some steps, and at the end: an application without a fault becomes UP. It gets the values of the
         * table, or keeps valid ones if the table is invalid.
         */
        UP_AND_CURRENT,
        /**
         * At some steps, and at the end: a caller drops stopped, crashed and frozen providers unless they are
         * {@code KEPT}, even if it cannot write.
         */
        DEAD_ARE_OUT,
        /** At some steps, and at the end: a caller without a fault lists all providers without one. */
        LIVING_ARE_LISTED,
        /**
         * At the end: each caller's discovery client and load balancer list exactly the running providers, with
         * their present metadata.
         */
        TRUE_LISTS
    }

    private final List<Application> applications;
    private final Set<String> validPrices = ConcurrentHashMap.newKeySet();
    private final Set<String> validValues = ConcurrentHashMap.newKeySet();

    /** The first violation of each check, from any thread. */
    private final Map<Check, String> violations = new ConcurrentSkipListMap<>();

    Oracle(List<Application> applications) {
        this.applications = applications;
    }

    /** Must be called before the price is written. */
    void allow(String price) {
        validPrices.add(price);
        validValues.addAll(List.of(price.split(" ")));
    }

    void require(boolean holds, Check check, String otherwise) {
        if (!holds) {
            violations.putIfAbsent(check, otherwise);
        }
    }

    void eventually(Check check, Application application, ThrowingRunnable assertion) {
        await(check + " of " + application)
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .ignoreExceptions()
                .untilAsserted(assertion);
    }

    /** Checks the beans of a new context, and from now on each change of them, on the thread that makes it. */
    void watch(Application application) {
        Shop.PriceProperties properties = application.properties();
        Shop.Price refreshed = application.price("refreshedPrice");
        Environment environment = application.context.getEnvironment();
        requireWhole(application, application.price("initialPrice").text());
        properties.observe(value -> requireWritten(application, value));
        ApplicationListener<ApplicationEvent> listener = event -> {
            if (event instanceof RefreshScopeRefreshedEvent) {
                requireWhole(application, properties.text());
                requireWhole(application, refreshed.text());
                requireWhole(application, environment.resolvePlaceholders(Shop.PLACEHOLDERS));
            }
        };
        application.context.addApplicationListener(listener);
    }

    private void requireWritten(Application application, Object value) {
        require(validValues.contains(String.valueOf(value)), Check.WRITTEN_VALUES, application + " has " + value);
    }

    private void requireWhole(Application application, String price) {
        require(validPrices.contains(price), Check.WHOLE_CHANGES, application + " has " + price);
    }

    /** Checks what must hold at any moment. */
    void checkInvariants() {
        for (Application application : applications) {
            if (application.answers()) {
                // A change may be under way, so the getters need not agree.
                List.of(application.properties().text().split(" "))
                        .forEach(value -> requireWritten(application, value));
                require(
                        !application.full || application.health().equals("DOWN"),
                        Check.DOWN_WHILE_FULL,
                        application + " is not DOWN");
            }
        }
        assertThat(violations).isEmpty();
    }

    /**
     * Waits for what must come although the faults last.
     *
     * @param price that of the table, or null if the table is invalid
     */
    void awaitViews(String price) {
        for (Application application : applications) {
            if (application.answers() && application.service.equals(Application.CALLER)) {
                awaitList(application);
            }
            if (application.hasNoFault()) {
                eventually(Check.UP_AND_CURRENT, application, () -> {
                    List<String> prices = List.of(
                            application.properties().text(),
                            application.price("refreshedPrice").text(),
                            application.context.getEnvironment().resolvePlaceholders(Shop.PLACEHOLDERS));
                    assertThat(prices)
                            .containsOnly(price == null ? prices.get(0) : price)
                            .isSubsetOf(validPrices);
                    assertThat(application.health()).isEqualTo("UP");
                });
            }
        }
    }

    private void awaitList(Application caller) {
        List<Integer> answering = providers().stream()
                .filter(Application::answers)
                .map(provider -> provider.port)
                .toList();
        // A caller that may be the one that is cut off keeps instances as a last resort.
        eventually(Check.DEAD_ARE_OUT, caller, () -> caller.lists().forEach(list -> assertThat(list)
                .filteredOn(instance -> ((CorrosionServiceInstance) instance).getStanding() != Standing.KEPT)
                .map(ServiceInstance::getPort)
                .isSubsetOf(answering)));
        if (caller.hasNoFault()) {
            List<Integer> working = providers().stream()
                    .filter(Application::hasNoFault)
                    .map(provider -> provider.port)
                    .toList();
            eventually(Check.LIVING_ARE_LISTED, caller, () -> caller.lists().forEach(list -> assertThat(working)
                    .isSubsetOf(list.stream().map(ServiceInstance::getPort).toList())));
        }
    }

    /** Waits until each caller lists exactly the running providers, with the metadata of their last start and of the table. */
    void awaitTruth(String release) {
        List<String> truth = providers().stream()
                .filter(Application::answers)
                .map(provider -> provider.port + " " + provider.starts + " " + release)
                .toList();
        applications.stream()
                .filter(application -> application.service.equals(Application.CALLER))
                .forEach(caller -> eventually(
                        Check.TRUE_LISTS, caller, () -> caller.lists().forEach(list -> assertThat(list)
                                .map(instance -> instance.getPort() + " "
                                        + instance.getMetadata().get("start") + " "
                                        + instance.getMetadata().get("release"))
                                .containsExactlyInAnyOrderElementsOf(truth))));
    }

    private List<Application> providers() {
        return applications.stream()
                .filter(application -> application.service.equals(Application.PROVIDER))
                .toList();
    }
}
