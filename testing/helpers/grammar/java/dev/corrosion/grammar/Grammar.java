package dev.corrosion.grammar;

import dev.corrosion.sql.SqlNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;

/**
 * Draws statements from SQLite's grammar for queries and writes. Operators get no parentheses, so that their precedence decides. Some
 * statements are then damaged, since SQLite accepts more than its manual shows.
 */
public final class Grammar {

    public static final List<String> KEYWORDS =
            List.of(("ABORT ACTION ADD AFTER ALL ALTER ALWAYS ANALYZE AND AS ASC ATTACH"
                            + " AUTOINCREMENT BEFORE BEGIN BETWEEN BY CASCADE CASE CAST CHECK COLLATE COLUMN COMMIT CONFLICT"
                            + " CONSTRAINT CREATE CROSS CURRENT CURRENT_DATE CURRENT_TIME CURRENT_TIMESTAMP DATABASE DEFAULT"
                            + " DEFERRABLE DEFERRED DELETE DESC DETACH DISTINCT DO DROP EACH ELSE END ESCAPE EXCEPT EXCLUDE"
                            + " EXCLUSIVE EXISTS EXPLAIN FAIL FILTER FIRST FOLLOWING FOR FOREIGN FROM FULL GENERATED GLOB GROUP"
                            + " GROUPS HAVING IF IGNORE IMMEDIATE IN INDEX INDEXED INITIALLY INNER INSERT INSTEAD INTERSECT INTO"
                            + " IS ISNULL JOIN KEY LAST LEFT LIKE LIMIT MATCH MATERIALIZED NATURAL NO NOT NOTHING NOTNULL NULL"
                            + " NULLS OF OFFSET ON OR ORDER OTHERS OUTER OVER PARTITION PLAN PRAGMA PRECEDING PRIMARY QUERY RAISE"
                            + " RANGE RECURSIVE REFERENCES REGEXP REINDEX RELEASE RENAME REPLACE RESTRICT RETURNING RIGHT"
                            + " ROLLBACK ROW ROWS SAVEPOINT SELECT SET TABLE TEMP TEMPORARY THEN TIES TO TRANSACTION TRIGGER"
                            + " UNBOUNDED UNION UNIQUE UPDATE USING VACUUM VALUES VIEW VIRTUAL WHEN WHERE WINDOW WITH WITHIN WITHOUT")
                    .split(" ", -1));

    /** The tables that the statements name. */
    public static final List<String> SCHEMA = List.of(
            "CREATE TABLE t (a PRIMARY KEY, b TEXT, c INTEGER, \"d e\", \"" + String.join("\", \"", KEYWORDS) + "\")",
            "CREATE INDEX i ON t (b)",
            "CREATE UNIQUE INDEX partial ON t (c) WHERE c > 0",
            "CREATE TABLE u (a, x, y)",
            "CREATE TABLE one (z)",
            "CREATE VIEW v AS SELECT x AS p, y AS q FROM u");

    /** Alternatives stand between bars. The first of a rule ends its recursion. {@code [rule} is that rule or nothing. */
    private static final String RULES = """
            statement: <select | <select | <select | <select ; | ; <select ; ; | <insert | <update | <delete
            select: <core | [with <core [order [limit | <core [order | [with <single <compound <single [limit | [with <values
            query: <single | [with <single [limit | <single <compound <single | <single <compound <single <compound <single ORDER BY 1 [direction
            compound: UNION | UNION ALL | INTERSECT | EXCEPT
            with: WITH [recursive <common | WITH other ( m , n ) AS [materialized ( <values ) , <common
            recursive: RECURSIVE
            common: w AS [materialized ( <query ) | <name ( <name ) AS ( SELECT 1 UNION ALL SELECT 2 )
            materialized: MATERIALIZED | NOT MATERIALIZED
            values: VALUES ( 1 , <constant ) | VALUES ( <constant , 2 ) , ( <constant + 1 , <literal )
            single: SELECT <constant | SELECT [quantifier <expr [alias FROM t [where | VALUES ( <constant )
            core: SELECT <results FROM t | SELECT [quantifier <results FROM <from [where | SELECT <constant [alias [windows \
                | SELECT <aggregate [alias , <results FROM <from [where [group [having | SELECT <windowed [alias FROM t [where <windows
            quantifier: DISTINCT | ALL
            results: <expr [alias | * | t . * | <expr [alias , <results | 't' . * , <results
            alias: AS <name | <name
            name: n | <keyword | <keyword | "a ""b"" c" | 'it''s' | `n``` | [n] | größe | _1$ | ın
            from: t | t [index | main . t | t <join <source [on | t <join <source USING ( a ) | t NATURAL <join <source \
                | ( t <join <source [on ) <join one [on | t AS t , <source <join one [alias | ( t ) t | 't'
            source: u | u [alias | v [alias | ( SELECT x , a AS a2 FROM u ) [alias | json_each ( b ) AS j | main . json_tree ( '[]' , '$' ) j \
                | ( u , v ) [alias | ( <values ) [alias | pragma_compile_options ( ) | u NOT INDEXED | ( ( u ) )
            index: INDEXED BY i | NOT INDEXED
            join: JOIN | , | INNER JOIN | CROSS JOIN | LEFT JOIN | LEFT OUTER JOIN | RIGHT JOIN | FULL OUTER JOIN | OUTER LEFT JOIN \
                | LEFT RIGHT JOIN | CROSS INNER JOIN | LEFT NATURAL JOIN
            on: ON <expr
            where: WHERE <expr
            group: GROUP BY <expr | GROUP BY b , 2
            having: HAVING <aggregate <operator <expr
            order: ORDER BY <keys
            keys: <expr [direction | <expr [direction , <keys
            direction: ASC | DESC | NULLS FIRST | NULLS LAST | ASC NULLS LAST | DESC NULLS FIRST | DESC NULLS LAST
            limit: LIMIT <constant | LIMIT <constant OFFSET <constant | LIMIT 7 , <constant
            windows: WINDOW w AS ( [partition ) | WINDOW w AS ( ) , <name AS ( w [order [frame )
            windowed: row_number ( ) OVER w | sum ( <expr ) [filter OVER <window | lag ( <expr , 2 ) OVER ( [partition [order )
            window: w | ( w [order [frame ) | ( [partition [order [frame )
            partition: PARTITION BY <expr | PARTITION BY b , <expr
            frame: <unit <start [exclude | <unit BETWEEN <start AND <end [exclude
            unit: ROWS | RANGE | GROUPS
            start: UNBOUNDED PRECEDING | CURRENT ROW | <constant PRECEDING
            end: UNBOUNDED FOLLOWING | CURRENT ROW | <constant FOLLOWING
            exclude: EXCLUDE NO OTHERS | EXCLUDE CURRENT ROW | EXCLUDE GROUP | EXCLUDE TIES
            aggregate: count ( * ) [filter | count ( ) | sum ( [quantifier <expr ) [filter | group_concat ( <expr , ',' [order ) \
                | count ( ORDER BY b )
            filter: FILTER ( WHERE <expr )
            constant: <literal | <literal | <prefix <constant | <constant <operator <constant | <parameter
            expr: <column | <column | <column | <literal | <parameter | <expr <operator <expr | <expr <operator <expr \
                | <expr <operator <expr <operator <expr | <prefix <expr | <expr <test | <expr <test | <expr COLLATE <collation \
                | ( <expr ) | <primary
            primary: <call | <call | CAST ( <expr AS <type ) | CASE [expr <when [when [else END | ( <query ) | [not EXISTS ( <select ) \
                | ( a , <expr ) <comparison ( <expr , c ) | ( a , b ) [not IN ( <values ) | ( a , b ) IN ( ( 1 , 2 ) , ( 3 , <expr ) )
            when: WHEN <expr THEN <expr
            else: ELSE <expr
            call: abs ( <expr ) | coalesce ( <expr , <expr ) | like ( <expr , b ) | replace ( b , <expr , '' ) | "max" ( <expr , 1 ) \
                | if ( <expr , 1 , 2 ) | pi ( ) | glob ( ALL a , b )
            type: TEXT | | INTEGER | UNSIGNED BIG INT | DECIMAL ( 10 , 2 ) | VARCHAR ( + 5 ) | 'real' | "x" <keyword ( - 1.5 , 0x2 )
            collation: NOCASE | 'rtrim' | "binary"
            prefix: - | + | ~ | NOT
            not: NOT
            operator: <comparison | <comparison | OR | AND | & | BAR | << | >> | + | - | * | / | % | BARBAR | -> | ->>
            comparison: = | == | <> | != | < | <= | > | >= | IS | IS NOT | IS DISTINCT FROM | IS NOT DISTINCT FROM
            test: ISNULL | NOTNULL | NOT NULL | [not BETWEEN <expr AND <expr | [not LIKE <expr | [not LIKE <expr ESCAPE <expr \
                | [not GLOB <expr | [not MATCH <expr | [not IN <members
            members: ( ) | ( <expr ) | ( <expr , <expr , 3 ) | ( <query ) | one | main . one | pragma_compile_options ( ) | 'one'
            column: a | b | c | t . b | main . t . c | "d e" | [d e] | 't' . 'b' | <keyword | t . <keyword | t . rowid | TRUE | false | "text"
            literal: 1 | 2 | 0 | 10 | 1.5 | 5. | .5 | 1e3 | 1.e-2 | 2.5E+2 | .5e1 | 0xE | 0X1f | 1_000 | 1_0.0_1 | 'x' | '' | 'a''b' | '$.a' \
                | x'0a' | X'' | NULL | CURRENT_DATE | current_timestamp
            parameter: ? | ?3 | :n | @n | $n | :1 | $n::m | $n(i) | #n
            insert: [with <inserts INTO <target <rows [returning | <inserts INTO <target <rows <upsert [returning \
                | <inserts INTO <target DEFAULT VALUES [returning
            inserts: INSERT | REPLACE | INSERT <resolution
            resolution: OR IGNORE | OR REPLACE | OR ABORT | OR FAIL | OR ROLLBACK
            target: t | main . t | t AS t | 't'
            rows: ( a , b ) <values | ( <keyword ) <query | ( a , 'c' ) SELECT x , y FROM u JOIN one ON z | ( b ) SELECT <expr FROM t <where
            upsert: ON CONFLICT DO <action | ON CONFLICT ( a [direction ) DO <action [upsert | ON CONFLICT ( c ) WHERE c > 0 DO <action
            action: NOTHING | UPDATE SET <set [where | UPDATE SET b = excluded . b
            set: b = <expr | <keyword == <expr , <set | ( b , c ) = ( <expr , <expr ) | ( b , c ) = ( SELECT 1 , 2 ) | ( b ) = <expr
            update: [with UPDATE [resolution <target [index SET <set [where [returning [last | UPDATE t SET <set FROM <source [where
            delete: [with DELETE FROM <target [index [where [returning [last
            last: [order <limit
            returning: RETURNING <expr [alias | RETURNING * , <expr
            """;

    private static final List<String> SPACES = List.of("\n", "\t ", "/* ' */", " -- ;\n");

    private final Map<String, List<String>> rules = new HashMap<>(Map.of("keyword", KEYWORDS));
    private final Random random;

    /** The replacements are lines in the form of {@link #RULES}, which take the place of those with their names. */
    public Grammar(Random random, String replacements) {
        this.random = random;
        (RULES + replacements).lines().forEach(line -> {
            int colon = line.indexOf(':');
            rules.put(
                    line.substring(0, colon), List.of(line.substring(colon + 1).split("\\|", -1)));
        });
    }

    public String statement() {
        List<String> tokens = new ArrayList<>();
        expand("statement", 4 + random.nextInt(6), tokens);
        for (int i = random.nextInt(4) - 1; i > 0; i--) {
            damage(tokens);
        }
        boolean isDense = random.nextBoolean();
        StringBuilder text = new StringBuilder();
        for (String token : tokens) {
            boolean touches = isDense
                    && !text.isEmpty()
                    && (isSymbol(text.charAt(text.length() - 1)) || isSymbol(token.charAt(0)));
            text.append(touches ? "" : random.nextInt(20) == 0 ? pick(SPACES) : " ");
            text.append(random.nextInt(4) == 0 && KEYWORDS.contains(token) ? SqlNames.lower(token) : token);
        }
        return text.toString();
    }

    private static boolean isSymbol(char c) {
        return "(),+-*<>=|.".indexOf(c) >= 0;
    }

    private void expand(String rule, int depth, List<String> tokens) {
        List<String> alternatives = Objects.requireNonNull(rules.get(rule), rule);
        for (String part :
                (depth > 0 || rule.equals("keyword") ? pick(alternatives) : alternatives.get(0)).split(" ", -1)) {
            if (!part.matches("[<\\[][a-z]{2,}")) {
                if (!part.isEmpty()) {
                    tokens.add(part.replace("BAR", "|"));
                }
            } else if (part.startsWith("<") || (depth > 0 && random.nextInt(3) == 0)) {
                expand(part.substring(1), depth - 1, tokens);
            }
        }
    }

    private void damage(List<String> tokens) {
        int at = random.nextInt(tokens.size());
        String other = pick(random.nextBoolean() ? KEYWORDS : tokens);
        switch (random.nextInt(3)) {
            case 0 -> tokens.add(at, other);
            case 1 -> tokens.set(at, other);
            default -> tokens.set(at, "/**/");
        }
    }

    private String pick(List<String> all) {
        return all.get(random.nextInt(all.size()));
    }
}
