package dev.corrosion.protocol;

import dev.corrosion.feature.Feature;
import dev.corrosion.protocol.message.Message;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * Request and answer of the exchange of table declarations.
 *
 * @param own {@link TableDeclaration#id}s of the sender's present schema
 * @param digest hash of all declarations that the sender knows
 * @param declarations these, if the receiver is known to have another digest
 */
public record KnownTables(List<Long> own, long digest, List<TableDeclaration> declarations, Joining joining)
        implements Message {

    /**
     * What concerns the admission of a schema; see {@link Feature#ADMISSION}.
     *
     * @param isNew whether the sender lacks its first copy, and so may not know the tables of the cluster
     * @param isInquiry whether the sender asks for the members. It then does not tell its present schema
     * @param proposed declarations of the sender that the cluster has not admitted yet. Nobody stores them
     * @param members the present members, in the answer to an inquiry
     * @param tables in an inquiry, the tables in question; in its answer, those of them that have no rows
     * @param stopped in the answer to an inquiry, the id of the declaration that has stopped last, for each application and table
     */
    public record Joining(
            boolean isNew,
            boolean isInquiry,
            List<TableDeclaration> proposed,
            List<InetSocketAddress> members,
            List<String> tables,
            List<Long> stopped) {

        public static final Joining NONE = new Joining(false, false, List.of(), List.of(), List.of(), List.of());

        public static Joining inquiry(List<String> tables) {
            return new Joining(
                    false,
                    true,
                    List.of(),
                    List.of(),
                    tables.stream().limit(MAX_DECLARATIONS).toList(),
                    List.of());
        }

        public Joining {
            proposed = List.copyOf(proposed);
            members = List.copyOf(members);
            tables = List.copyOf(tables);
            stopped = List.copyOf(stopped);
        }
    }

    public static final int MAX_MEMBERS = 4096;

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
        write(out, declarations);
        if (!joining.equals(Joining.NONE)) {
            out.field(Feature.ADMISSION, field -> {
                field.bool(joining.isNew());
                field.bool(joining.isInquiry());
                write(field, joining.proposed());
                field.list(joining.members(), field::address);
            });
        }
        if (!joining.tables().isEmpty() || !joining.stopped().isEmpty()) {
            out.field(Feature.EMPTY_TABLES, field -> {
                field.list(joining.tables(), field::text);
                field.list(joining.stopped(), field::fixed64);
            });
        }
    }

    private static void write(ByteWriter out, List<TableDeclaration> declarations) {
        out.list(declarations, declaration -> out.blob(declaration.bytes()));
    }

    static KnownTables read(ByteReader in) {
        List<Long> own = in.repeat(within(in.count(Long.BYTES), MAX_DECLARATIONS), in::fixed64);
        long digest = in.fixed64();
        List<TableDeclaration> declarations = declarations(in);
        ByteReader field = in.field(Feature.ADMISSION);
        ByteReader tables = in.field(Feature.EMPTY_TABLES);
        Joining joining = field == null
                ? Joining.NONE
                : new Joining(
                        field.bool(),
                        field.bool(),
                        declarations(field),
                        field.repeat(within(field.count(1), MAX_MEMBERS), field::address),
                        tables == null
                                ? List.of()
                                : tables.repeat(within(tables.count(1), MAX_DECLARATIONS), tables::text),
                        tables == null
                                ? List.of()
                                : tables.repeat(within(tables.count(Long.BYTES), MAX_DECLARATIONS), tables::fixed64));
        return new KnownTables(own, digest, declarations, joining);
    }

    private static List<TableDeclaration> declarations(ByteReader in) {
        List<TableDeclaration> declarations = new ArrayList<>();
        int size = 0;
        for (int i = within(in.count(1), MAX_DECLARATIONS); i > 0; i--) {
            byte[] bytes = in.blob();
            size = within(size + bytes.length, MAX_BYTES);
            declarations.add(TableDeclaration.of(bytes));
        }
        return declarations;
    }

    private static int within(int size, int bound) {
        if (size > bound) {
            throw new ProtocolException("too many or too large declarations of tables");
        }
        return size;
    }
}
