package dev.corrosion.test.autoconfigure;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.autoconfigure.OverrideAutoConfiguration;
import org.springframework.boot.test.context.filter.annotation.TypeExcludeFilters;
import org.springframework.context.annotation.ComponentScan;
import org.springframework.core.annotation.AliasFor;
import org.springframework.test.context.BootstrapWith;
import org.springframework.test.context.junit.jupiter.SpringExtension;

/**
 * Test slice for the replicated tables of an application. It configures only the node, its template and listeners, JSON
 * and, depending on {@code corrosion.datasource.mode}, JDBC. Components of the application must be imported or included
 * by a filter. The node is isolated as by {@link AutoConfigureCorrosion}.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@BootstrapWith(CorrosionTestContextBootstrapper.class)
@ExtendWith(SpringExtension.class)
@OverrideAutoConfiguration(enabled = false)
@TypeExcludeFilters(CorrosionTypeExcludeFilter.class)
@AutoConfigureCorrosion
@ImportAutoConfiguration
public @interface CorrosionTest {

    /** Properties in the form {@code key=value} to add to the environment before the test runs. */
    String[] properties() default {};

    /** Number of nodes in the cluster, including the node of the application. */
    @AliasFor(annotation = AutoConfigureCorrosion.class, attribute = "nodes")
    int nodes() default 1;

    /** Whether to exclude components that are not included by a filter. */
    boolean useDefaultFilters() default true;

    /** Filters for components to include. */
    ComponentScan.Filter[] includeFilters() default {};

    /** Filters for components to exclude, even if another filter includes them. */
    ComponentScan.Filter[] excludeFilters() default {};

    /** Auto-configuration classes to exclude. */
    @AliasFor(annotation = ImportAutoConfiguration.class, attribute = "exclude")
    Class<?>[] excludeAutoConfiguration() default {};
}
