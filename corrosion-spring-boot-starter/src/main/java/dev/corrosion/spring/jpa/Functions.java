package dev.corrosion.spring.jpa;

import static org.hibernate.query.sqm.produce.function.FunctionParameterType.INTEGER;
import static org.hibernate.query.sqm.produce.function.FunctionParameterType.STRING;

import dev.corrosion.store.sqlite.rewrite.Extremes;
import dev.corrosion.store.sqlite.routines.Routine;
import dev.corrosion.store.sqlite.routines.TimeKind;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.hibernate.boot.model.FunctionContributions;
import org.hibernate.dialect.Dialect;
import org.hibernate.dialect.function.CommonFunctionFactory;
import org.hibernate.query.sqm.function.SqmFunctionRegistry;
import org.hibernate.query.sqm.produce.function.FunctionParameterType;
import org.hibernate.query.sqm.produce.function.StandardFunctionReturnTypeResolvers;
import org.hibernate.sql.ast.SqlAstNodeRenderingMode;
import org.hibernate.sql.ast.tree.SqlAstNode;
import org.hibernate.sql.ast.tree.expression.CastTarget;
import org.hibernate.sql.ast.tree.expression.Expression;
import org.hibernate.sql.ast.tree.expression.ExtractUnit;
import org.hibernate.sql.ast.tree.expression.Literal;
import org.hibernate.type.spi.TypeConfiguration;

/** The functions of the query language, except those for times. SQLite gets any other name as it is. */
final class Functions {

    private static final String SPACES = "' '";

    private final Dialect dialect;
    private final SqmFunctionRegistry functions;
    private final TypeConfiguration types;
    private final CommonFunctionFactory common;

    Functions(Dialect dialect, FunctionContributions contributions) {
        this.dialect = dialect;
        functions = contributions.getFunctionRegistry();
        types = contributions.getTypeConfiguration();
        common = new CommonFunctionFactory(contributions);
    }

    void register() {
        numbers();
        texts();
        aggregates();
        replace("cast", all -> Casts.of(dialect, (Expression) all.get(0), (CastTarget) all.get(1)));
        replace("coalesce", all -> choice("coalesce", all));
        replace("least", all -> choice(Extremes.LEAST, all));
        replace("greatest", all -> choice(Extremes.GREATEST, all));
    }

    private void replace(String name, Function<List<? extends SqlAstNode>, SqlAstNode> sql) {
        SqlFunction.replace(functions, name, sql);
    }

    /** @param patterns those for the numbers of arguments that the function takes, the highest last */
    private void patterns(String name, int fewest, String... patterns) {
        replace(name, all -> new Sql(patterns[all.size() - fewest], all));
    }

    private static Sql joined(String start, String separator, String end, List<? extends SqlAstNode> all) {
        return new Sql(
                IntStream.rangeClosed(1, all.size())
                        .mapToObj(i -> "?" + i)
                        .collect(Collectors.joining(separator, start, end)),
                all);
    }

    private static SqlAstNode choice(String function, List<? extends SqlAstNode> all) {
        TimeKind kind = Operands.common(all);
        return all.size() == 1
                ? all.get(0)
                : joined(
                        function + "(",
                        ",",
                        ")",
                        all.stream()
                                .map(one -> Operands.as(kind, (Expression) one))
                                .toList());
    }

    private void numbers() {
        common.cot();
        common.radians();
        common.degrees();
        common.log10();
        common.pi();
        common.sinh();
        common.cosh();
        common.tanh();
        common.bitandorxornot_operator();
        common.log();
        common.cbrt();
        patterns("log", 1, "log10(?1)", "(ln(?2)/ln(?1))");
        patterns("cbrt", 1, "(sign(?1)*power(abs(?1),1.0/3))");
        patterns("bitxor", 2, "((?1|?2)-(?1&?2))");
        patterns("mod", 2, "(?1%?2)");
        replace(
                "round",
                all -> Operands.isReal(all.get(0)) && !(all.get(0) instanceof Literal) && all.size() == 1
                        ? new Sql(Routine.RINT.of("?1"), all)
                        : new Sql(
                                all.size() == 1 ? "round(cast(?1 as numeric))" : "round(cast(?1 as numeric),?2)", all));
        functions
                .namedDescriptorBuilder("trunc")
                .setArgumentCountBetween(1, 2)
                .setReturnTypeResolver(StandardFunctionReturnTypeResolvers.useArgType(1))
                .register();
        replace(
                "trunc",
                all -> all.size() == 2 && all.get(1) instanceof ExtractUnit
                        ? TimeFunctions.truncated(all.get(0), all.get(1))
                        : new Sql(
                                "cast(" + Routine.TRUNC.of("?1", all.size() == 1 ? "0" : "?2") + " as numeric)", all));
        functions.registerAlternateKey("truncate", "trunc");
    }

    /** SQLite counts a place below 1 from the end of a text, and a negative length backwards. */
    private void texts() {
        common.trim2();
        common.substr();
        common.repeat();
        common.reverse();
        common.ascii();
        common.chr_char();
        common.octetLength();
        common.bitLength();
        common.hex("iif(?1 is null,null,lower(hex(?1)))");
        common.characterLength_length(SqlAstNodeRenderingMode.DEFAULT);
        patterns("ascii", 1, "iif(?1='',0,unicode(?1))");
        patterns("chr", 1, "iif(?1 is null,null,char(?1))");
        patterns("bit_length", 1, "(8*octet_length(?1))");
        patterns("left", 2, "substr(?1,1,iif(?2<0,max(length(?1)+?2,0),?2))");
        patterns("right", 2, "substr(?1,iif(?2<0,1-?2,max(length(?1)-?2,0)+1))");
        patterns("repeat", 2, repeated("?1", "?2"));
        replace(
                "concat",
                all -> joined(
                        "(",
                        "||",
                        ")",
                        all.stream()
                                .map(one -> Operands.type(one).getJdbcType().isStringLike()
                                        ? one
                                        : Casts.text(dialect, (Expression) one))
                                .toList()));
        declare("substring", String.class, STRING, INTEGER, INTEGER);
        replace(
                "substring",
                all -> new Sql(
                        all.stream().skip(1).allMatch(Functions::isPositive) // as an index of the table may have it
                                ? all.size() == 2 ? "substr(?1,?2)" : "substr(?1,?2,?3)"
                                : all.size() == 2
                                        ? "substr(?1,max(?2,1))"
                                        : "substr(?1,max(?2,1),max(?3+min(?2-1,0),0))",
                        all));
        declare("regexp_like", Boolean.class, STRING, STRING, STRING); // so that SQLite's refusal tells what to write
        declare("locate", Integer.class, STRING, STRING, INTEGER);
        patterns(
                "locate",
                2,
                "instr(?2,?1)",
                "(instr(substr(?2,max(?3,1)),?1)+sign(instr(substr(?2,max(?3,1)),?1))*(?3-1))");
        declare("lpad", String.class, STRING, INTEGER, STRING);
        patterns("lpad", 2, padded(SPACES, true), padded("?3", true));
        declare("rpad", String.class, STRING, INTEGER, STRING);
        patterns("rpad", 2, padded(SPACES, false), padded("?3", false));
    }

    /** Declares a function whose third argument is optional. */
    private void declare(String name, Class<?> result, FunctionParameterType... parameters) {
        functions
                .namedDescriptorBuilder(name)
                .setArgumentCountBetween(2, 3)
                .setParameterTypes(parameters)
                .setInvariantType(types.getBasicTypeForJavaType(result))
                .register();
    }

    private static boolean isPositive(SqlAstNode node) {
        return node instanceof Literal literal && literal.getLiteralValue() instanceof Number n && n.longValue() > 0;
    }

    private static String repeated(String text, String times) {
        return "iif(" + times + " is null,null,replace(hex(zeroblob(" + times + ")),'00'," + text + "))";
    }

    private static String padded(String filler, boolean left) {
        String padding = "substr(" + repeated(filler, "?2") + ",1,max(?2-length(?1),0))";
        return "substr(" + (left ? padding + "||?1" : "?1||" + padding) + ",1,max(?2,0))";
    }

    private void aggregates() {
        common.windowFunctions();
        common.listagg_stringAgg("text");
        for (String name : List.of("var_samp", "var_pop", "stddev_samp", "stddev_pop", "median")) {
            functions
                    .namedAggregateDescriptorBuilder(name, name.equals("median") ? name : Routine.PREFIX + name)
                    .setExactArgumentCount(1)
                    .setInvariantType(types.getBasicTypeForJavaType(Double.class))
                    .register();
        }
        functions.registerAlternateKey("variance", "var_samp");
        functions.registerAlternateKey("stddev", "stddev_samp");
    }
}
