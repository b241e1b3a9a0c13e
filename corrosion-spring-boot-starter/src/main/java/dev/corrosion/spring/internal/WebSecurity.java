package dev.corrosion.spring.internal;

import java.net.InetAddress;
import java.net.UnknownHostException;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.core.env.Environment;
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

    /** Returns whether the server accepts local clients only. */
    public static boolean isLoopback(Environment environment) {
        String address = environment.getProperty("server.address");
        try {
            return address != null && InetAddress.getByName(address).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false; // the web server fails to start with this address
        }
    }
}
