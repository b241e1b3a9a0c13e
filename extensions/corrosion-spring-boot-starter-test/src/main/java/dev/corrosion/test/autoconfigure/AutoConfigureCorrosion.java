package dev.corrosion.test.autoconfigure;

import dev.corrosion.test.TestCluster;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.PropertyMapping;

/**
 * Isolates the application's node for a test: its database is in a temporary directory, which is deleted with the
 * application context, and it connects to other nodes in memory only. Configured agents and seed nodes are ignored,
 * and the node opens no port. With more than one {@link #nodes}, it has peers in the same process.
 *
 * <p>Use it with {@code @SpringBootTest} or with a test slice, to which it adds a node and a {@code CorrosionTemplate}.
 * The {@link TestCluster} is available as a bean; its first node is the one of the application. Since tests share their
 * context, the cluster is {@linkplain TestCluster#restore restored} after each test method. Rows are kept; delete them
 * or use different keys in each test.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ImportAutoConfiguration
@PropertyMapping("corrosion.test")
public @interface AutoConfigureCorrosion {

    /** Number of nodes in the cluster, including the node of the application. */
    int nodes() default 1;
}
