package dev.corrosion.postgres.sql.routines;

import static dev.corrosion.postgres.type.PgType.BYTEA;
import static dev.corrosion.postgres.type.PgType.DATE;
import static dev.corrosion.postgres.type.PgType.FLOAT4;
import static dev.corrosion.postgres.type.PgType.FLOAT8;
import static dev.corrosion.postgres.type.PgType.INT2;
import static dev.corrosion.postgres.type.PgType.INT4;
import static dev.corrosion.postgres.type.PgType.INT8;
import static dev.corrosion.postgres.type.PgType.INTERVAL;
import static dev.corrosion.postgres.type.PgType.JSONB;
import static dev.corrosion.postgres.type.PgType.NUMERIC;
import static dev.corrosion.postgres.type.PgType.TEXT;
import static dev.corrosion.postgres.type.PgType.TIME;
import static dev.corrosion.postgres.type.PgType.TIMESTAMP;
import static dev.corrosion.postgres.type.PgType.TIMESTAMPTZ;
import static dev.corrosion.postgres.type.PgType.UNKNOWN;

import dev.corrosion.postgres.type.PgType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Rules of PostgreSQL about which types go together. */
public final class Types {
    /** Each type converts to the later ones without a cast. */
    public static final List<PgType> NUMBERS = List.of(INT2, INT4, INT8, NUMERIC, FLOAT4, FLOAT8);

    public static final List<PgType> TIMES = List.of(DATE, TIMESTAMP, TIMESTAMPTZ);

    private Types() {}

    /** Returns the type whose operators and functions a type uses. */
    public static PgType base(PgType type) {
        return switch (type) {
            case VARCHAR, BPCHAR, NAME, CHAR, PG_NODE_TREE, ACLITEM -> TEXT;
            case OID, XID -> INT8;
            case REGCLASS, REGTYPE, REGPROC, REGNAMESPACE -> UNKNOWN;
            case VARCHAR_ARRAY, BPCHAR_ARRAY, NAME_ARRAY, CHAR_ARRAY, ACLITEM_ARRAY, REGTYPE_ARRAY -> PgType.TEXT_ARRAY;
            case OID_ARRAY, OIDVECTOR -> PgType.INT8_ARRAY;
            case INT2VECTOR -> PgType.INT2_ARRAY;
            default -> type;
        };
    }

    public static boolean isInteger(PgType type) {
        return type == INT2 || type == INT4 || base(type) == INT8;
    }

    public static boolean isArray(PgType type) {
        return base(type).element() != null;
    }

    /** Returns the type of the elements; {@code UNKNOWN} if it is no array. */
    public static PgType element(PgType type) {
        PgType element = type.element();
        return element != null
                ? element
                : type == PgType.INT2VECTOR ? INT2 : type == PgType.OIDVECTOR ? PgType.OID : UNKNOWN;
    }

    public static PgType array(PgType element) {
        PgType array = base(element) == UNKNOWN ? PgType.TEXT_ARRAY : element.array();
        if (array == null || element == BYTEA) {
            throw Errors.unsupported("an array of " + element.typeName(), "use rows or JSON");
        }
        return array;
    }

    /** Returns whether applications store the same value in several forms. */
    public static boolean hasForms(PgType type) {
        return TIMES.contains(type) || type == TIME || type == NUMERIC || type == JSONB || type == INTERVAL;
    }

    /** Returns whether SQLite needs a collation of {@code SqlFunctions} to compare values. */
    public static boolean isCollated(PgType type) {
        return type == NUMERIC || type == JSONB || type == INTERVAL || isArray(type);
    }

    /** Returns whether PostgreSQL converts a value without a cast. */
    public static boolean widens(PgType from, PgType to) {
        if (isArray(from) && isArray(to)) {
            return widens(element(from), element(to));
        }
        List<PgType> family = TIMES.contains(from) ? TIMES : NUMBERS;
        int rank = family.indexOf(base(from));
        return base(from) == base(to) || (rank >= 0 && rank < family.indexOf(base(to)));
    }

    /** Returns the type to which both convert; null if there is none. */
    public static @Nullable PgType common(PgType first, PgType second) {
        if (first == second) {
            return first;
        } else if (base(first) == UNKNOWN || base(second) == UNKNOWN) {
            PgType known = base(first) == UNKNOWN ? second : first;
            return isInteger(known) ? UNKNOWN : known;
        } else if (base(first) == base(second)) {
            return base(first);
        }
        return widens(first, second) ? second : widens(second, first) ? first : null;
    }
}
