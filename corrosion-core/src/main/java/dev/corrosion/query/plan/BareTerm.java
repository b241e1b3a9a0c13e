package dev.corrosion.query.plan;

import dev.corrosion.query.grammar.SQLiteParser.Function_callContext;
import dev.corrosion.query.grammar.SQLiteParser.Primary_functionContext;
import dev.corrosion.query.grammar.SQLiteParser.Primary_literalContext;
import dev.corrosion.query.grammar.SQLiteParser.Relation_collateContext;
import dev.corrosion.query.grammar.SQLiteParser.Relation_signContext;
import dev.corrosion.shaded.antlr.ParserRuleContext;
import java.util.Set;

/**
 * Term of ORDER BY or GROUP BY without its COLLATE clauses, as SQLite sees it when it checks for the number or name of
 * a result column.
 *
 * @param collations the COLLATE clauses after the term
 */
public record BareTerm(ParserRuleContext core, String collations) {

    private static final Set<String> LOOKED_THROUGH = Set.of("likely", "unlikely", "likelihood");

    /** @throws NotFollowed if the term is a number or name in an unsupported form */
    static BareTerm of(ParsedSelect parsed, ParserRuleContext term) {
        StringBuilder collations = new StringBuilder();
        ParserRuleContext at = Expressions.unwrap(term);
        while (at instanceof Relation_collateContext collate) {
            collations.insert(0, " COLLATE " + parsed.text(collate.name()));
            at = Expressions.unwrap(collate.relation());
        }
        if (at instanceof Relation_signContext sign
                && Expressions.unwrap(sign.relation()) instanceof Primary_literalContext) {
            throw new NotFollowed("it orders or groups by a number with a sign");
        }
        if (at instanceof Primary_functionContext function && isLookedThrough(function.function_call())) {
            throw new NotFollowed("it orders or groups by a likelihood");
        }
        return new BareTerm(at, collations.toString());
    }

    /** Returns the expression for which the term stands, with its COLLATE clauses. */
    String collated(String expression) {
        return collations.isEmpty() ? expression : "(" + expression + ")" + collations;
    }

    public static boolean isLookedThrough(Function_callContext call) {
        return LOOKED_THROUGH.contains(Expressions.functionName(call));
    }
}
