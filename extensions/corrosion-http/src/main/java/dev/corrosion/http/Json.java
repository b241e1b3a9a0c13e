package dev.corrosion.http;

import java.util.function.Function;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.json.JsonFactory;

/** JSON parser and generator settings of the API. */
final class Json {

    /** Maximum nesting depth. */
    private static final int MAX_DEPTH = 100;

    /** Maximum number of digits in a number. A REAL has 17. */
    private static final int MAX_DIGITS = 1000;

    private static final int MAX_NAME = 1000;

    /** Strings are limited only by the size of the body that contains them. */
    static final JsonFactory FACTORY = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(MAX_DEPTH)
                    .maxNumberLength(MAX_DIGITS)
                    .maxNameLength(MAX_NAME)
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private Json() {}

    /**
     * Reads a body that consists of exactly one JSON value.
     *
     * @throws ApiException if the body is not valid; the message contains the position of the error
     */
    static <T> T read(byte[] json, Function<JsonParser, T> reader) {
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), json)) {
            T value = reader.apply(parser);
            if (parser.nextToken() != null) {
                throw ApiException.badRequest("unexpected content after the JSON value");
            }
            return value;
        } catch (JacksonException e) {
            TokenStreamLocation at = e.getLocation();
            String place =
                    at == null ? "" : " (line " + at.getLineNr() + ", column " + at.getColumnNr() + " of the body)";
            throw new ApiException(ApiException.BAD_REQUEST, e.getOriginalMessage() + place, e);
        }
    }
}
