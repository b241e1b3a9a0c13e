package dev.corrosion.discovery.catalog;

/** Keys of the metadata that says where the actuator of an instance is. Spring Boot Admin defines the first five. */
public final class ManagementMetadata {

    public static final String SCHEME = "management.scheme";
    public static final String ADDRESS = "management.address";
    public static final String PORT = "management.port";
    public static final String PATH = "management.context-path";

    /** Path of the health endpoint below {@link #PATH}. */
    public static final String HEALTH_PATH = "health.path";

    /** Whole path of the metrics for Prometheus. */
    public static final String METRICS_PATH = "metrics-path";

    /** Is {@code true} for the second registration of an application, that of its management server. */
    public static final String SERVER = "management-server";

    private ManagementMetadata() {}
}
