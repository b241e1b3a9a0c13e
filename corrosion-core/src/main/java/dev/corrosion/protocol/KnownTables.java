package dev.corrosion.protocol;

import dev.corrosion.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;

/**
 * Request and answer of the exchange of table declarations.
 *
 * @param own {@link TableDeclaration#id}s of the sender's present schema
 * @param digest hash of all declarations that the sender knows
 * @param declarations these, if the receiver is known to have another digest
 */
public record KnownTables(List<Long> own, long digest, List<TableDeclaration> declarations) implements Message {

    public static final int MAX_DECLARATIONS = 10_000;

    /** Of all declarations together. */
    public static final int MAX_BYTES = 2 << 20;

    public KnownTables {
        own = List.copyOf(own);
        declarations = List.copyOf(declarations);
    }

    void write(ByteWriter out) {
        out.list(own, out::fixed64);
        out.fixed64(digest);
        out.list(declarations, declaration -> out.blob(declaration.bytes()));
    }

    static KnownTables read(ByteReader in) {
        List<Long> own = in.repeat(within(in.count(Long.BYTES), MAX_DECLARATIONS), in::fixed64);
        long digest = in.fixed64();
        List<TableDeclaration> declarations = new ArrayList<>();
        int size = 0;
        for (int i = within(in.count(1), MAX_DECLARATIONS); i > 0; i--) {
            byte[] bytes = in.blob();
            size = within(size + bytes.length, MAX_BYTES);
            declarations.add(TableDeclaration.of(bytes));
        }
        return new KnownTables(own, digest, declarations);
    }

    private static int within(int size, int bound) {
        if (size > bound) {
            throw new ProtocolException("too many or too large declarations of tables");
        }
        return size;
    }
}
