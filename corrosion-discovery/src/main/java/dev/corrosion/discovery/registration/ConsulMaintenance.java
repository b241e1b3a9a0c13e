package dev.corrosion.discovery.registration;

import dev.corrosion.spring.internal.SpringBean;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.core.env.Environment;
import org.springframework.expression.Expression;
import org.springframework.expression.spel.SpelEvaluationException;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.StandardEvaluationContext;

/**
 * Finds the maintenance of this process or of its node in Consul. Spring Cloud Consul's registry misses that of a node, and takes
 * that of any instance with the same ID for its own.
 */
final class ConsulMaintenance {

    private static final String CLIENT = "coreConsulClient";

    /** An expression, since the client is no dependency of this module. */
    private static final Expression IS_COVERED = new SpelExpressionParser()
            .parseExpression("getHealthServices(#service, false, #token, null, #options).body"
                    + ".?[service.meta?.containsValue(#process) == true and"
                    + " checks.?[checkId matches '_node_maintenance|_service_maintenance:.*'].size() > 0].size() > 0");

    private ConsulMaintenance() {}

    static boolean covers(Registration registration, BeanFactory beans) {
        if (!beans.containsBean(CLIENT)) {
            return false;
        }
        Environment environment = beans.getBean(Environment.class);
        Object client = beans.getBean(CLIENT);
        StandardEvaluationContext call = new StandardEvaluationContext(client);
        Stream.of(client.getClass().getMethods())
                .filter(method -> method.getName().equals("getHealthServices") && method.getParameterCount() == 5)
                .forEach(method ->
                        call.setVariable("options", BeanUtils.instantiateClass(method.getParameterTypes()[4])));
        call.setVariable("service", registration.getServiceId());
        call.setVariable("process", ProcessMarker.of(registration));
        call.setVariable(
                "token",
                Stream.of("spring.cloud.consul.discovery.acl-token", "consul.token", "spring.cloud.consul.token")
                        .map(environment::getProperty)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null));
        try {
            return Boolean.TRUE.equals(IS_COVERED.getValue(call));
        } catch (SpelEvaluationException e) {
            SpringBean.warn("following the maintenance in Consul", "its client of Consul differs (" + e + ")");
            return false;
        }
    }
}
