package dev.corrosion.spring.autoconfigure.startup;

import dev.corrosion.spring.autoconfigure.lifecycle.RestartableCorrosion;
import dev.corrosion.spring.autoconfigure.settings.TrainingRun;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.DefaultLifecycleProcessor;

/**
 * Closes the nodes before Spring halts the JVM or takes a checkpoint at the end of the refresh. It stops no bean for either, since beans
 * have not been started yet. After a checkpoint, their start opens the nodes again.
 */
final class EndOfRefresh implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        if (TrainingRun.isActive() || TrainingRun.isOnRefresh(DefaultLifecycleProcessor.CHECKPOINT_PROPERTY_NAME)) {
            RootBeanDefinition last =
                    new RootBeanDefinition(SmartInitializingSingleton.class, () -> () -> closeNodes(context));
            last.setLazyInit(false);
            // Such a post-processor runs when all configuration classes have been read, so its bean is called last.
            context.addBeanFactoryPostProcessor(
                    beans -> ((BeanDefinitionRegistry) beans).registerBeanDefinition("corrosionEndOfRefresh", last));
        }
    }

    private static void closeNodes(ConfigurableApplicationContext context) {
        context.getBeansOfType(RestartableCorrosion.class).values().forEach(RestartableCorrosion::stop);
        TrainingRun.deleteFiles();
    }
}
