/**
 * Import of application configuration from a replicated table through {@code spring.config.import}.
 *
 * <p>A change of the table {@code config} reaches all instances at once, so {@code ConfigUpdates} applies it completely
 * or not at all:
 *
 * <ol>
 *   <li>{@code StagedChange} lets Spring Cloud load the configuration into a second environment.
 *   <li>{@code RowValues} looks for secrets and expressions, and {@code BeanBinder} lets Spring Boot bind each
 *       concerned properties bean. {@code Binding} holds the values back, since setters have effects. {@code
 *       BoundProperty} has saved the fields that deleted rows restore.
 *   <li>The sources replace those of the application, and the events of a refresh follow. {@code SelectiveRebinder}
 *       sets the changed properties. It takes the place of Spring Cloud's rebinder, which resets every bean to its
 *       defaults before it binds.
 *   <li>{@code ScopedBeans} creates the beans of the refresh scope again while their callers wait, and {@code
 *       GatewayRoutes} builds the routes of a reactive gateway.
 *   <li>If step 3 or 4 fails, the former sources come back in the same way.
 * </ol>
 *
 * <p>A start opens the node once before the beans exist, to catch up. Beans may declare tables, so that node uses the
 * schema that is stored in the database ({@code StoredSchema}).
 */
@Internal
@NullMarked
package dev.corrosion.config;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
