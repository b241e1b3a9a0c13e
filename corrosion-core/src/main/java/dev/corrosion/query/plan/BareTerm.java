package dev.corrosion.query.plan;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.syntax.Expr;
import java.util.Set;

/**
 * Term of ORDER BY or GROUP BY without its COLLATE clauses, as SQLite sees it when it checks for the number or name of
 * a result column.
 *
 * @param collations the COLLATE clauses after the term
 */
public record BareTerm(Expr core, String collations) {

    private static final Set<String> LOOKED_THROUGH = Set.of("likely", "unlikely", "likelihood");

    /** @throws NotFollowed if the term is a number or name in an unsupported form */
    static BareTerm of(Expr term) {
        StringBuilder collations = new StringBuilder();
        Expr at = term.bare();
        while (at instanceof Expr.Collate collate) {
            collations.insert(0, " COLLATE " + SqlNames.quote(collate.collation()));
            at = collate.value().bare();
        }
        Expr unsigned = at;
        while (unsigned instanceof Expr.Unary sign) {
            unsigned = sign.operand().bare();
        }
        if (at instanceof Expr.Unary && unsigned instanceof Expr.Literal) {
            throw new NotFollowed("it orders or groups by a number with a sign");
        }
        if (at instanceof Expr.Call call && isLookedThrough(call)) {
            throw new NotFollowed("it orders or groups by a likelihood");
        }
        return new BareTerm(at, collations.toString());
    }

    /** Returns the expression for which the term stands, with its COLLATE clauses. */
    String collated(String expression) {
        return collations.isEmpty() ? expression : "(" + expression + ")" + collations;
    }

    public static boolean isLookedThrough(Expr.Call call) {
        return LOOKED_THROUGH.contains(Expressions.functionName(call));
    }
}
