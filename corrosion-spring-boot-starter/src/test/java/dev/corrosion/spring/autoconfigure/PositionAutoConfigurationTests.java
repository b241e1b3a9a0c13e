package dev.corrosion.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.spring.position.PositionFilter;
import jakarta.servlet.Filter;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.web.context.servlet.AnnotationConfigServletWebApplicationContext;
import org.springframework.mock.web.MockServletContext;

class PositionAutoConfigurationTests {

    /** Tomcat asks for the filters with its own class loader, which the threads of a node would keep. */
    @Test
    void theFilterIsCreatedWithoutTheNode() {
        try (var context = new AnnotationConfigServletWebApplicationContext()) {
            context.setServletContext(new MockServletContext());
            context.registerBeanDefinition("corrosion", new RootBeanDefinition(Corrosion.class, () -> {
                throw new AssertionError("The node is opened");
            }));
            context.register(CorrosionPositionAutoConfiguration.class);
            context.addBeanFactoryPostProcessor(beans -> {
                for (String name : beans.getBeanDefinitionNames()) {
                    beans.getBeanDefinition(name).setLazyInit(true);
                }
            });
            context.refresh();

            assertThat(context.getBean(Filter.class)).isInstanceOf(PositionFilter.class);
        }
    }
}
