package dev.corrosion.spring.jpa;

import dev.corrosion.store.sqlite.routines.Routine;
import dev.corrosion.store.sqlite.routines.TimeKind;
import java.math.BigInteger;
import java.util.Objects;
import java.util.UUID;
import org.hibernate.dialect.Dialect;
import org.hibernate.engine.jdbc.Size;
import org.hibernate.query.sqm.CastType;
import org.hibernate.sql.ast.tree.SqlAstNode;
import org.hibernate.sql.ast.tree.expression.CastTarget;
import org.hibernate.sql.ast.tree.expression.Expression;

/** The casts of the query language. SQLite's own makes a number of each type that it does not know, and never fails. */
final class Casts {

    /** Precision and scale that Hibernate gives a decimal without any. */
    private static final int PRECISION = Size.DEFAULT_PRECISION * 2;

    private static final int SCALE = Size.DEFAULT_SCALE;

    private Casts() {}

    static SqlAstNode of(Dialect dialect, Expression value, CastTarget target) {
        TimeKind kind = Operands.kind(target);
        CastType from = Operands.type(value).getCastType();
        CastType to = target.getJdbcMapping().getCastType();
        if (kind != null) {
            return from == CastType.STRING
                    ? Sql.of(Routine.TIME_OF_TEXT.of("?1", Sql.quoted(kind)), value)
                    : Operands.sortable(kind, value);
        } else if (Operands.isDuration(target)) {
            return Sql.of(Routine.DURATION.of("?1"), value);
        } else if (Operands.javaClass(target) == UUID.class) {
            return from == CastType.STRING ? Sql.of("lower(?1)", value) : value;
        } else if (to == CastType.STRING) {
            SqlAstNode text = text(dialect, value);
            return target.getLength() == null ? text : Sql.of("substr(?1,1," + target.getLength() + ")", text);
        }
        String pattern = dialect.castPattern(from, to);
        if (from == CastType.STRING && to == CastType.BOOLEAN) {
            pattern = Routine.FLAG.of("?1");
        } else if (pattern.contains("?2")) { // Hibernate has no conversion of its own, as it has for booleans
            pattern = switch (to) {
                case INTEGER, LONG ->
                    Routine.WHOLE.of(
                            Operands.isReal(value) ? Routine.RINT.of("?1") : "?1", to == CastType.LONG ? "64" : "32");
                case FLOAT, DOUBLE -> from == CastType.STRING ? Routine.REAL.of("?1") : "cast(?1 as real)";
                case FIXED -> "cast(?1 as " + decimal(target) + ")";
                default -> target.getJdbcMapping().getJdbcType().isBinary() ? "cast(?1 as blob)" : "?1";
            };
        }
        return Sql.of(pattern, Operands.isDuration(value) ? Operands.number(value) : value);
    }

    private static String decimal(CastTarget target) {
        boolean whole = Operands.javaClass(target) == BigInteger.class || target.getPrecision() != null;
        return "numeric(" + Objects.requireNonNullElse(target.getPrecision(), PRECISION) + ","
                + Objects.requireNonNullElse(target.getScale(), whole ? 0 : SCALE) + ")";
    }

    static SqlAstNode text(Dialect dialect, Expression value) {
        CastType from = Operands.type(value).getCastType();
        if (Operands.kind(value) != null) {
            return Sql.of(Routine.TIME_TEXT.of(Operands.time(1, value)), value);
        }
        return switch (from) {
            case BOOLEAN -> Sql.of(dialect.castPattern(CastType.INTEGER_BOOLEAN, CastType.STRING), value);
            case INTEGER_BOOLEAN, YN_BOOLEAN, TF_BOOLEAN -> Sql.of(dialect.castPattern(from, CastType.STRING), value);
            case FLOAT, DOUBLE -> Sql.of(Routine.REAL_TEXT.of("?1", from == CastType.FLOAT ? "1" : "0"), value);
            default -> Sql.of("cast(?1 as text)", value);
        };
    }
}
