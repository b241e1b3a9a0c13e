package dev.corrosion.spring.internal;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.util.ClassUtils;

/** Finds out what protects the web server of the application. */
public final class WebSecurity {

    private WebSecurity() {}

    /**
     * Returns whether the application has Spring Security.
     *
     * @param filterChain class of the beans that Spring Security needs
     */
    public static boolean hasSecurity(ListableBeanFactory beans, String filterChain) {
        ClassLoader loader = WebSecurity.class.getClassLoader();
        return ClassUtils.isPresent(filterChain, loader)
                && beans.getBeanNamesForType(ClassUtils.resolveClassName(filterChain, loader)).length > 0;
    }
}
