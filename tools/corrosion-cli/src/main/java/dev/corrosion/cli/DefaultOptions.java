package dev.corrosion.cli;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.PropertiesDefaultProvider;

/** Options from {@code ~/.corrosion.properties}. Picocli reads the file as ISO 8859-1, while editors save UTF-8. */
final class DefaultOptions implements IDefaultValueProvider {

    private final IDefaultValueProvider file = new PropertiesDefaultProvider();

    @Override
    public @Nullable String defaultValue(ArgSpec argument) throws Exception {
        String value = file.defaultValue(argument);
        if (value == null) {
            return null;
        }
        try {
            ByteBuffer bytes = StandardCharsets.ISO_8859_1.newEncoder().encode(CharBuffer.wrap(value));
            return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
        } catch (CharacterCodingException e) {
            return value; // it is ISO 8859-1, or has escapes
        }
    }
}
