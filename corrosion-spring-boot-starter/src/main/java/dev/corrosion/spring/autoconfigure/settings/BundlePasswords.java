package dev.corrosion.spring.autoconfigure.settings;

import dev.corrosion.Secrets;
import java.util.List;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Detects unresolved placeholders in the passwords of an SSL bundle. The key store would only report a wrong password.
 */
public final class BundlePasswords {

    private static final List<String> PASSWORDS = List.of(
            "key.password",
            "keystore.password",
            "keystore.private-key-password",
            "truststore.password",
            "truststore.private-key-password");

    private BundlePasswords() {}

    /**
     * Checks all passwords of a bundle.
     *
     * @throws dev.corrosion.UnusableSecretException if a password is an unresolved placeholder
     */
    public static void requireResolved(Binder binder, String bundle) {
        for (String type : List.of("pem", "jks")) {
            for (String password : PASSWORDS) {
                // Brackets keep the name as it is, including dots and upper case.
                String name = "spring.ssl.bundle." + type + "[" + bundle + "]." + password;
                binder.bind(ConfigurationPropertyName.of(name), Bindable.of(String.class))
                        .ifBound(value ->
                                Secrets.requireResolved(value, name.replace("[" + bundle + "]", "." + bundle)));
            }
        }
    }
}
