package dev.corrosion;

/**
 * A configured secret protects nothing: it is an unresolved placeholder or a well-known text. The message names the
 * setting and what to do, and contains no secret.
 */
public class UnusableSecretException extends IllegalArgumentException {

    private final String setting;

    UnusableSecretException(String setting, String problem) {
        super(setting + " " + problem);
        this.setting = setting;
    }

    /** Returns the property with the value, such as {@code corrosion.security.secret}. */
    public String setting() {
        return setting;
    }
}
