package dev.corrosion.discovery.prometheus;

import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.discovery.catalog.LookupMemory;
import dev.corrosion.discovery.catalog.ServiceName;
import dev.corrosion.discovery.entries.CatalogEntities.Instance;
import dev.corrosion.discovery.entries.CatalogView;
import dev.corrosion.http.ApiException;
import dev.corrosion.http.ApiExtension;
import dev.corrosion.http.ApiResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code GET /v1/prometheus/targets}: all instances in the form that Prometheus' {@code http_sd_configs} reads. */
public final class PrometheusTargets implements ApiExtension {

    private static final String PATH = "/v1/prometheus/targets";
    private static final int OK = 200;

    private static final String SERVICE = "service";
    private static final String TAG = "tag";
    private static final String HEALTHY = "healthy";
    private static final Set<String> PARAMETERS = Set.of(SERVICE, TAG, HEALTHY);

    private final LiveCatalog catalog;
    private final String namespace;

    /** @param namespace namespace whose services are returned */
    public PrometheusTargets(String namespace, LiveCatalog catalog) {
        this.catalog = catalog;
        this.namespace = namespace;
    }

    @Override
    public Optional<String> problem() {
        return Optional.ofNullable(catalog.problem()).map(Throwable::getMessage);
    }

    @Override
    public boolean isForAllLocalUsers() {
        return true;
    }

    @Override
    public List<String> roots() {
        return List.of(PATH);
    }

    @Override
    public ApiResponse answer(Call call) {
        call.require("GET", PATH);
        call.permissions().requireRead("services");
        call.permissions().requireRead("checks");
        call.permissions().requireRead("machines");
        call.parameters().keySet().stream()
                .filter(name -> !PARAMETERS.contains(name))
                .findFirst()
                .ifPresent(name -> {
                    throw ApiException.badRequest("Unknown parameter " + name + "; there are service, tag and healthy");
                });
        List<String> services = call.parameters().getOrDefault(SERVICE, List.of());
        List<String> tags = call.parameters().getOrDefault(TAG, List.of());
        boolean onlyHealthy = flag(call.query().getOrDefault(HEALTHY, "false"));
        Set<String> names = services.stream().map(ServiceName::normalize).collect(Collectors.toSet());
        Predicate<Instance> wanted =
                instance -> (names.isEmpty() || names.contains(ServiceName.normalize(instance.service())))
                        && tags.stream().allMatch(tag -> hasTag(instance, tag))
                        && (!onlyHealthy || instance.chosen());
        CatalogView view = view(names);
        try (LookupMemory.Lease memory = LookupMemory.SHARED.lease()) {
            memory.reserveLarge();
            List<Instance> instances = names.isEmpty() ? view.instances(namespace) : view.instancesOf(namespace, names);
            byte[] json = memory.encode(LookupMemory.array(targets(instances, wanted)));
            return new ApiResponse(OK, ApiResponse.json(OK, "").headers(), new ApiResponse.Content(json));
        }
    }

    private CatalogView view(Set<String> services) {
        if (!catalog.isLoaded()) {
            catalog.whenLoaded().onErrorComplete().block();
        }
        CatalogView view = new CatalogView(catalog.current());
        catalog.unconnected().requireAny();
        services.forEach(service -> catalog.unconnected().require(namespace, service));
        return view;
    }

    private static Stream<Map<String, Object>> targets(List<Instance> instances, Predicate<Instance> wanted) {
        Supplier<Stream<Target>> selected =
                () -> instances.stream().filter(wanted).map(Target::of).filter(Target::hasAddress);
        // An application and its management server have the same metrics, which must not be counted twice.
        Set<String> servers = selected.get()
                .filter(Target::replacesItsApplication)
                .map(Target::address)
                .collect(Collectors.toSet());
        return selected.get()
                .filter(target -> target.replacesItsApplication() || !servers.contains(target.address()))
                .map(Target::toJson);
    }

    private static boolean hasTag(Instance instance, String tag) {
        return instance.tags().stream().anyMatch(tag::equalsIgnoreCase);
    }

    private static boolean flag(String value) {
        return switch (value) {
            case "", "true" -> true;
            case "false" -> false;
            default -> throw ApiException.badRequest("Invalid healthy '" + value + "'; it must be true or false");
        };
    }
}
