package dev.corrosion.discovery.catalog;

import java.net.IDN;
import java.text.Normalizer;
import java.util.Locale;

/**
 * Normalizes and compares service names. Callers use them as hosts in URIs such as {@code http://orders/}, so a service
 * is registered under a valid host name, and lookups accept other spellings of it.
 */
public final class ServiceName {

    private static final int ASCII = 128;

    private ServiceName() {}

    /**
     * Returns the name under which a service is registered: the name itself if it is a valid host. Otherwise each run
     * of other characters than letters and digits becomes a hyphen, as in Spring Cloud Consul, hyphens at both ends are
     * removed, and non-ASCII letters are encoded as in domain names: {@code Order Service} becomes {@code
     * Order-Service}, {@code Zürich} becomes {@code xn--zrich-kva}.
     *
     * @throws IllegalArgumentException if nothing remains, or the name contains an unresolved placeholder: all
     *     applications with the same mistake would be registered as one service
     */
    public static String host(String name) {
        if (isHost(name)) {
            return name;
        }
        if (name.contains("${")) {
            throw new IllegalArgumentException("Service name '" + name + "' contains an unresolved placeholder; set the"
                    + " property or environment variable that it refers to");
        }
        String hyphenated = replaceSeparators(Normalizer.normalize(name, Normalizer.Form.NFKC));
        String host = hyphenated.chars().allMatch(c -> c < ASCII) ? hyphenated : IDN.toASCII(hyphenated);
        if (!isHost(host)) {
            throw new IllegalArgumentException("Service name '" + name + "' cannot be converted to a valid host name;"
                    + " use letters, digits and hyphens, such as order-service");
        }
        return host;
    }

    /**
     * Returns whether two names denote the same service. They may differ in case and in the separator between words:
     * '-', '_', '.' or ' '.
     */
    public static boolean same(String name, String other) {
        return name.equals(other) || normalize(name).equals(normalize(other));
    }

    /** Returns the normalized name, which is equal for all spellings. */
    public static String normalize(String name) {
        return hostOrOriginal(name).replace('.', '-').toLowerCase(Locale.ROOT);
    }

    /** Returns the valid host name for a name from the table, or the name itself if it cannot be converted. */
    public static String hostOrOriginal(String name) {
        try {
            return host(name);
        } catch (IllegalArgumentException e) {
            return name;
        }
    }

    /**
     * Accepts one label, or several of which the last starts with a letter: otherwise {@link java.net.URI} would parse it as an
     * invalid IP address. A label has ASCII letters and digits, and hyphens between them.
     */
    private static boolean isHost(String name) {
        int lastLabel = 0;
        char previous = '.';
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            boolean fits =
                    c == '.' ? isAsciiLetterOrDigit(previous) : c == '-' ? previous != '.' : isAsciiLetterOrDigit(c);
            if (!fits) {
                return false;
            }
            lastLabel = c == '.' ? i + 1 : lastLabel;
            previous = c;
        }
        return isAsciiLetterOrDigit(previous) && (lastLabel == 0 || Character.isLetter(name.charAt(lastLabel)));
    }

    private static boolean isAsciiLetterOrDigit(char c) {
        return c < ASCII && Character.isLetterOrDigit(c);
    }

    private static String replaceSeparators(String name) {
        StringBuilder result = new StringBuilder(name.length());
        boolean separator = false;
        for (int c : name.codePoints().toArray()) {
            if (!Character.isLetterOrDigit(c)) {
                separator = true;
                continue;
            }
            if (separator && !result.isEmpty()) {
                result.append('-');
            }
            result.appendCodePoint(c);
            separator = false;
        }
        return result.toString();
    }
}
