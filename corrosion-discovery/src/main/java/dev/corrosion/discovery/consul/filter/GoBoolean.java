package dev.corrosion.discovery.consul.filter;

/** Parses booleans like Go, and therefore Consul. */
public final class GoBoolean {

    private GoBoolean() {}

    /** Returns the value, or throws an {@link IllegalArgumentException} if the text is not a boolean. */
    public static boolean parse(String name, String text) {
        return switch (text) {
            case "1", "t", "T", "true", "TRUE", "True" -> true;
            case "0", "f", "F", "false", "FALSE", "False" -> false;
            default ->
                throw new IllegalArgumentException("Invalid " + name + " '" + text + "'; it must be true or false");
        };
    }
}
