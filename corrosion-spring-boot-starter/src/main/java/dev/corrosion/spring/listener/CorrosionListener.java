package dev.corrosion.spring.listener;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Marks a bean method that is called when the result of a query changes, from the start of the application until it
 * begins to stop. The method has one parameter:
 *
 * <ul>
 *   <li>{@code Change<T>}: receives each row of the initial result as an INSERT, then each change. If the method fails, it
 *       is called again with the same change until it succeeds; further changes wait. If the method falls far behind, it
 *       receives the latest state of each changed row instead of every change.
 *   <li>{@code List<T>}: receives the complete result, initially and after each change. If the method is slow or fails,
 *       the next call receives the latest result.
 * </ul>
 *
 * <p>{@code T} is a record, a bean, a simple type or {@link dev.corrosion.Row}, as for {@link
 * dev.corrosion.spring.CorrosionTemplate}. Each method is called by one thread at a time, and may block. If it is
 * {@code @Async}, suspends, or returns a future or a reactive type, the call ends with that work. After a restart a method without
 * a {@link #name} receives the initial result again, so its effects should be idempotent.
 *
 * <p>With {@link Delivery#ONE_INSTANCE} each change is handled by one instance of the application. The cluster remembers
 * the handled changes, so restarts repeat nothing. The method may have a {@link DeliveryContext} as its second parameter.
 * A row that has failed {@code corrosion.listener.max-attempts} times is stored in the table {@code
 * corrosion_failed_deliveries}.
 *
 * <p>Other failed calls are logged and retried without limit, with delays from {@code corrosion.listener.first-retry} to
 * {@code corrosion.listener.last-retry}. To skip a change, catch the exception in the method. The application does not
 * start if the query cannot be subscribed to or its columns cannot be mapped to {@code T}.
 */
@Documented
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Reflective(ListenerReflection.class)
public @interface CorrosionListener {

    /** Query with optional positional parameters. Placeholders (<code>${...}</code>) are resolved. */
    String value();

    /**
     * Values of the query parameters, in order. Placeholders (<code>${...}</code>) and expressions
     * (<code>#{...}</code>) are resolved. All values except the results of expressions are text, which SQLite compares
     * with a numeric column as a number. With {@link Delivery#ONE_INSTANCE}, instances may pass different values: each gets the rows
     * that its values select, and a row that several select is delivered once.
     */
    String[] parameters() default {};

    /**
     * Name under which it is remembered what has been handled: on this node, or in the cluster with {@link
     * Delivery#ONE_INSTANCE}. After a restart the method goes on there. Placeholders are resolved. Keep the name when the
     * method or its query changes.
     */
    String name() default "";

    /** Which instances of the application are called for a change. */
    Delivery delivery() default Delivery.EVERY_INSTANCE;

    /**
     * Columns of the result that identify a row, with {@link Delivery#ONE_INSTANCE}. By default the primary key of the
     * table, if the query reads only one.
     */
    String[] key() default {};

    /** Maximum number of calls at a time on each instance, with {@link Delivery#ONE_INSTANCE}. Changes of one row wait for each other. */
    int concurrency() default 1;

    /**
     * Application to which the {@link #name} belongs, with {@link Delivery#ONE_INSTANCE}; by default {@code
     * spring.application.name}. Applications that give the same group and name share the work. Placeholders are resolved.
     */
    String group() default "";

    /**
     * Whether to deliver or to skip the rows that exist when the name or the query is new, with {@link Delivery#ONE_INSTANCE}. If
     * there are such rows, the application does not start without this attribute. Has no effect once the cluster has run the query
     * under this name.
     */
    StartFrom startFrom() default StartFrom.UNSPECIFIED;
}
