package dev.corrosion.postgres.type;

import java.nio.ByteBuffer;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/** JSON as text. The binary format of jsonb begins with a version number. */
final class JsonCodec implements Codec {

    static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNestingDepth(1000).build())
            .build();

    private static final int VERSION = 1;

    private final String name;
    private final boolean versioned;
    private final TextCodec text;

    JsonCodec(String name, boolean versioned) {
        this.name = name;
        this.versioned = versioned;
        this.text = new TextCodec(name);
    }

    @Override
    public void writeText(Object value, PgBuffer out) {
        text.writeText(value, out);
    }

    @Override
    public void writeBinary(Object value, PgBuffer out) {
        if (versioned) {
            out.writeByte(VERSION);
        }
        text.writeText(value, out);
    }

    @Override
    public Object parse(String value) {
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), value)) {
            if (parser.nextToken() == null || parser.skipChildren().nextToken() != null) {
                throw Codec.invalid(value, name);
            }
        } catch (JacksonException e) {
            throw Codec.invalid(value, name);
        }
        return text.parse(value);
    }

    @Override
    public Object read(ByteBuffer in) {
        if (versioned && (!in.hasRemaining() || in.get() != VERSION)) {
            throw Codec.invalidBinary(name);
        }
        return parse(TextCodec.decode(in));
    }
}
