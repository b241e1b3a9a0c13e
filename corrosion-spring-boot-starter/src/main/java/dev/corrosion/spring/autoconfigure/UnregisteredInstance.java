package dev.corrosion.spring.autoconfigure;

import dev.corrosion.spring.autoconfigure.opening.DefaultOpener;
import dev.corrosion.spring.autoconfigure.opening.DevelopmentMode;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** An instance that keeps out of the catalogue may be a laptop, which must not take the shared work of the environment. */
final class UnregisteredInstance {

    private UnregisteredInstance() {}

    /**
     * Returns whether the settings leave it open if this instance is to take shared work. Call it when the node is open.
     *
     * @param opener null if the application opens its node in another way
     */
    static boolean isUndecided(Environment environment, @Nullable DefaultOpener opener) {
        Binder binder = Binder.get(environment);
        return Boolean.FALSE.equals(binder.bind("corrosion.discovery.register", Boolean.class)
                        .orElse(true))
                && !binder.bind("corrosion.listener.enabled", Boolean.class).isBound()
                && TestIsolation.find(binder).isEmpty()
                && !DevelopmentMode.isCalledByTest()
                && (opener == null || !opener.development().isActive());
    }
}
