/**
 * Integration with Spring Cloud LoadBalancer.
 *
 * <p>{@code SnapshotSuppliers} gives each call the instances of the catalogue's current snapshot.
 *
 * <p>{@code Chooser} is the state machine of one service and caller. {@code Rotation} gives the turns within the list
 * of a call, {@code OutlierDetector} judges series of bad calls, and {@code Latency} lowers the shares of slow
 * instances.
 *
 * <p>{@code AdaptiveLoadBalancer} connects a {@code Chooser} to Spring Cloud, checks the ports of instances that may be
 * down, and has the retry budget. Its {@code LoadBalancerLifecycle} follows the calls of blocking clients.
 *
 * <p>{@code Attempts} is an attribute of each request, and has the rule for a second attempt. A class for each kind of
 * client says what that client can show, and repeats the call.
 *
 * <p>{@code DefaultBeanReplacer} puts these in place of the beans that Spring Cloud has defined, so the application's
 * own beans stay.
 *
 * <p>The chooser penalizes outliers and does not prefer the least loaded instance, so that equal instances keep equal
 * shares, and one that fails fast gains nothing. Callers share no statistics, since figures that are a little old would
 * send all of them to the same instance.
 *
 * <p>{@code StockOracleTests} runs the same calls and faults through Spring Cloud's round robin and through this load
 * balancer, with each kind of client and with sockets that record what they receive. It fails if a request with effects
 * is executed more often, arrives changed, or is repeated after a wait, or if more calls fail or reach a bad instance.
 */
@Internal
@NullMarked
package dev.corrosion.discovery.loadbalancer;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
