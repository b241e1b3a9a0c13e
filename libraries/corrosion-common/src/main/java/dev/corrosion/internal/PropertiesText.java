package dev.corrosion.internal;

import java.util.HexFormat;

/** Text of a properties file. */
public final class PropertiesText {

    private PropertiesText() {}

    /** Replaces the characters outside ASCII by escape sequences, since Spring Boot's loader does not read UTF-8. */
    public static String toAscii(String properties) {
        StringBuilder ascii = new StringBuilder(properties.length());
        boolean afterBackslash = false;
        for (int i = 0; i < properties.length(); i++) {
            char character = properties.charAt(i);
            if (character <= '~') {
                ascii.append(character);
            } else {
                ascii.append(afterBackslash ? "u" : "\\u").append(HexFormat.of().toHexDigits(character));
            }
            afterBackslash = character == '\\' && !afterBackslash;
        }
        return ascii.toString();
    }
}
