package dev.corrosion.spring.jpa;

import dev.corrosion.store.sqlite.routines.Routine;
import dev.corrosion.store.sqlite.routines.TimeKind;
import java.util.List;
import org.hibernate.boot.model.FunctionContributions;
import org.hibernate.dialect.Dialect;
import org.hibernate.dialect.function.ExtractFunction;
import org.hibernate.dialect.function.FormatFunction;
import org.hibernate.dialect.function.TimestampaddFunction;
import org.hibernate.dialect.function.TimestampdiffFunction;
import org.hibernate.metamodel.model.domain.ReturnableType;
import org.hibernate.query.common.TemporalUnit;
import org.hibernate.query.sqm.function.SqmFunctionRegistry;
import org.hibernate.sql.ast.SqlAstTranslator;
import org.hibernate.sql.ast.spi.SqlAppender;
import org.hibernate.sql.ast.tree.SqlAstNode;
import org.hibernate.sql.ast.tree.expression.DurationUnit;
import org.hibernate.sql.ast.tree.expression.Expression;
import org.hibernate.sql.ast.tree.expression.ExtractUnit;
import org.hibernate.type.spi.TypeConfiguration;

/** The functions of the query language for times. Hibernate calls those of its own classes for operators too. */
final class TimeFunctions {

    static final String NOW = "strftime('%Y-%m-%dT%H:%M:%f000000Z','now')";

    private TimeFunctions() {}

    static String now(TimeKind kind) {
        return Routine.TIME_AS.of(NOW, Sql.quoted(TimeKind.INSTANT), Sql.quoted(kind));
    }

    @SuppressWarnings("unchecked") // ExtractFunction overrides a method with a raw type
    static void register(Dialect dialect, FunctionContributions contributions) {
        SqmFunctionRegistry functions = contributions.getFunctionRegistry();
        TypeConfiguration types = contributions.getTypeConfiguration();
        functions.register("extract", new ExtractFunction(dialect, types) {
            @Override
            public void render(
                    SqlAppender sql, List<? extends SqlAstNode> all, ReturnableType<?> type, SqlAstTranslator<?> to) {
                String part = Routine.TIME_PART.of(Operands.time(1, all.get(1)), unit(all.get(0)));
                // Hibernate multiplies the seconds to get the nanoseconds, which must be exact.
                boolean seconds = ((ExtractUnit) all.get(0)).getUnit() == TemporalUnit.SECOND;
                Sql.of(seconds ? "cast(" + part + " as numeric)" : part, all.get(1))
                        .accept(to);
            }
        });
        functions.register("format", new FormatFunction("format", types) {
            @Override
            public void render(
                    SqlAppender sql, List<? extends SqlAstNode> all, ReturnableType<?> type, SqlAstTranslator<?> to) {
                new Sql(Routine.TIME_FORMAT.of(Operands.time(1, all.get(0)), "?2"), all).accept(to);
            }
        });
        functions.register("timestampadd", new TimestampaddFunction(dialect, types) {
            @Override
            public void render(
                    SqlAppender sql, List<? extends SqlAstNode> all, ReturnableType<?> type, SqlAstTranslator<?> to) {
                // Hibernate names seconds as the unit of a Duration, which has nanoseconds.
                String unit = Operands.isDuration(all.get(1)) ? Sql.quoted(TemporalUnit.NANOSECOND) : unit(all.get(0));
                Expression amount = Operands.number((Expression) all.get(1));
                Sql.of(Routine.TIME_ADD.of(Operands.time(1, all.get(2)), unit, "?2"), all.get(2), amount)
                        .accept(to);
            }
        });
        functions.register("timestampdiff", new TimestampdiffFunction(dialect, types) {
            @Override
            public void render(
                    SqlAppender sql, List<? extends SqlAstNode> all, ReturnableType<?> type, SqlAstTranslator<?> to) {
                String call = Routine.TIME_DIFF.of(
                        Operands.time(1, all.get(1)), Operands.time(2, all.get(2)), unit(all.get(0)));
                Sql.of(call, all.get(1), all.get(2)).accept(to);
            }
        });
    }

    static Sql truncated(SqlAstNode time, SqlAstNode unit) {
        return Sql.of(Routine.TIME_TRUNC.of(Operands.time(1, time), unit(unit)), time);
    }

    private static String unit(SqlAstNode unit) {
        return Sql.quoted(unit instanceof ExtractUnit field ? field.getUnit() : ((DurationUnit) unit).getUnit());
    }
}
