package dev.corrosion.spring.listener;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.core.annotation.AliasFor;

/**
 * Lets one instance of the application run a {@link org.springframework.scheduling.annotation.Scheduled} method at each time,
 * instead of all:
 *
 * <pre>{@code
 * @Scheduled(cron = "0 0 4 * * *")
 * @OncePerCluster("nightly-report")
 * void report() { ... }
 * }</pre>
 *
 * <p>If that instance dies during a run, another one repeats it. Runs of a method never overlap. A run that throws is not
 * repeated, and is stored in the table {@code corrosion_failed_deliveries} until a later one succeeds.
 *
 * <p>A job with only {@code initialDelay} runs once for its name in the life of the cluster. So does an {@link
 * org.springframework.boot.ApplicationRunner} or {@link org.springframework.boot.CommandLineRunner} with this annotation on
 * its method {@code run}, or on its {@code @Bean} method:
 *
 * <pre>{@code
 * @OncePerCluster("prices-in-cents")
 * @Transactional
 * public void run(ApplicationArguments arguments) { ... }
 * }</pre>
 *
 * <p>On the other instances, {@code run} returns when their nodes have its writes. If it throws, the start fails, and the next
 * start tries again. With {@code @Transactional} on the node's {@code DataSource}, the record of such a run commits with its
 * writes, and any exception rolls both back.
 *
 * <p>Other callers of a scheduled method run it at once, wherever they are. The method and its class may be final or private, and
 * the annotation may be part of another one.
 *
 * <p>These cases differ from a plain scheduled method:
 *
 * <ul>
 *   <li>An instance with {@code cron = "-"}, without {@code @EnableScheduling} or with {@code
 *       corrosion.listener.enabled=false} takes no part. With {@code corrosion.enabled=false}, the method is a plain
 *       scheduled one.
 *   <li>If instances have different cron expressions or time zones, the job runs at the times of all of them.
 *   <li>The first run waits for the data of the cluster.
 *   <li>Beside a repeating schedule, one with only {@code initialDelay} runs the job once, and again when all instances that were running then have
 *       stopped.
 *   <li>Each job has a thread of its own, unless it names a {@code scheduler}.
 *   <li>A method with a reactive result is called for each run. It may also return {@code CompletableFuture} or {@code
 *       Deferred}, which Spring refuses with {@code corrosion.enabled=false}.
 *   <li>With {@code @RefreshScope}, a refresh reads the schedule again at once. An instance whose expression becomes
 *       {@code -} still gets runs that others request.
 *   <li>{@code /actuator/scheduledtasks} shows when this instance checks whether a run is due.
 *   <li>With your own {@code ScheduledAnnotationBeanPostProcessor}, the bean gets a proxy, so a final, private or
 *       suspending method fails the start.
 * </ul>
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
@CorrosionListener(value = ScheduledRuns.QUERY, delivery = Delivery.ONE_INSTANCE)
public @interface OncePerCluster {

    /** Name of the task, the same on all instances. Placeholders are resolved. */
    @AliasFor(annotation = CorrosionListener.class, attribute = "name")
    String value();

    /**
     * Application to which the name belongs; by default {@code spring.application.name}. Applications that give the same group
     * and name share the runs. Without it, a job that runs once is refused if another application may have run the same job, as
     * after a renaming. Placeholders are resolved.
     */
    @AliasFor(annotation = CorrosionListener.class)
    String group() default "";
}
