package dev.corrosion.spring.internal;

import java.lang.reflect.Method;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.util.ClassUtils;

/**
 * A default bean of Spring that Corrosion replaces, because no extension point offers the same. The replacement fits only one class.
 * If a new Spring has another, the bean stays and a warning names the feature that is lost.
 *
 * @param type the name of the class, which may be optional
 */
public record SpringBean(String name, String type, String feature) {

    private static final Logger log = LoggerFactory.getLogger(SpringBean.class);

    public SpringBean {
        String file = ClassUtils.convertClassNameToResourcePath(type) + ClassUtils.CLASS_FILE_SUFFIX;
        ClassLoader loader = SpringBean.class.getClassLoader();
        if (loader.getResource(file) == null
                && loader.getResource(file.substring(0, file.lastIndexOf('/') + 1)) != null) {
            warn(feature, "it has no class " + type);
        }
    }

    /** Returns whether a bean has exactly this class. Warns if Spring itself has put another in its place. */
    public boolean matches(ConfigurableListableBeanFactory beans, Object bean, String beanName) {
        boolean exact = bean.getClass().getName().equals(type);
        if (!exact && beanName.equals(name) && isDefinedIn("org.springframework.", beans, beanName)) {
            warn(feature, "its bean " + name + " is a " + bean.getClass().getName());
        }
        return exact;
    }

    /** Returns whether the name of the class that defines a bean has this prefix. */
    public static boolean isDefinedIn(String prefix, ConfigurableListableBeanFactory beans, String name) {
        Method method = beans.containsBeanDefinition(name)
                        && beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
                ? definition.getResolvedFactoryMethod()
                : null;
        return method != null && method.getDeclaringClass().getName().startsWith(prefix);
    }

    public static void warn(String feature, String reason) {
        log.warn(
                "Corrosion does not fit this version of Spring, since {}. This does not work: {}. Update Corrosion, or use a supported Spring",
                reason,
                feature);
    }
}
