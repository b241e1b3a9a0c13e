package dev.corrosion.postgres.catalog;

import static dev.corrosion.postgres.catalog.CatalogFunction.strict;

import dev.corrosion.postgres.catalog.CatalogFunction.Arguments;
import dev.corrosion.postgres.catalog.CatalogObjects.Kind;
import dev.corrosion.postgres.catalog.CatalogObjects.Named;
import dev.corrosion.postgres.type.PgException;
import dev.corrosion.postgres.type.PgType;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Functions between the names and numbers of objects. */
final class NameFunctions {

    private final CatalogObjects objects;

    NameFunctions(CatalogObjects objects) {
        this.objects = objects;
    }

    void addTo(Map<String, CatalogFunction> functions) {
        add(functions, "regclass", Kind.RELATION, "42P01", "relation \"%s\" does not exist");
        add(functions, "regproc", Kind.FUNCTION, "42883", "function \"%s\" does not exist");
        add(functions, "regnamespace", Kind.NAMESPACE, "3F000", "schema \"%s\" does not exist");
        functions.put(
                "regtypeout",
                strict(arguments ->
                        isNumber(arguments) ? TypeNames.format(arguments.number(0), null) : arguments.get(0)));
        functions.put("pg_regtype", strict(this::type));
        functions.put("to_regtype", strict(arguments -> {
            PgType type = TypeNames.find(arguments.text(0));
            return type == null ? null : type.oid();
        }));
        functions.put(
                "format_type",
                arguments -> arguments.get(0) == null
                        ? null
                        : TypeNames.format(arguments.number(0), arguments.get(1) == null ? null : arguments.number(1)));
        isVisible(functions, "pg_table_is_visible", Kind.RELATION);
        isVisible(functions, "pg_function_is_visible", Kind.FUNCTION);
        for (String kind : List.of(
                "type",
                "operator",
                "opclass",
                "opfamily",
                "conversion",
                "collation",
                "ts_config",
                "ts_dict",
                "ts_parser",
                "ts_template",
                "statistics_obj")) {
            functions.put("pg_" + kind + "_is_visible", strict(arguments -> true));
        }
    }

    private void add(Map<String, CatalogFunction> functions, String type, Kind kind, String sqlState, String message) {
        functions.put("pg_" + type, strict(arguments -> {
            if (isNumber(arguments)) {
                Named object = objects.find(kind, arguments.number(0));
                return arguments.get(0) instanceof String
                        ? (Object) arguments.number(0)
                        : object == null ? String.valueOf(arguments.get(0)) : objects.qualified(object);
            }
            Integer oid = find(kind, arguments.text(0));
            if (oid == null) {
                throw new PgException(sqlState, String.format(Locale.ROOT, message, arguments.text(0)));
            }
            return oid;
        }));
        // for casts to text: a cast to a name type has the number if its argument was a name
        functions.put(type + "out", strict(arguments -> {
            Named object = isNumber(arguments) ? objects.find(kind, arguments.number(0)) : null;
            return object == null ? arguments.get(0) : objects.qualified(object);
        }));
        functions.put("to_" + type, strict(arguments -> find(kind, arguments.text(0))));
    }

    private static boolean isNumber(Arguments arguments) {
        return arguments.get(0) instanceof Number || arguments.text(0).matches("\\d+");
    }

    private @Nullable Integer find(Kind kind, String name) {
        Named object = objects.find(kind, Identifiers.parse(name));
        return object == null ? null : object.oid();
    }

    private Object type(Arguments arguments) {
        if (isNumber(arguments)) {
            return arguments.get(0) instanceof String
                    ? (Object) arguments.number(0)
                    : TypeNames.format(arguments.number(0), null);
        }
        PgType type = TypeNames.find(arguments.text(0));
        if (type == null) {
            throw new PgException("42704", "type \"" + arguments.text(0) + "\" does not exist");
        }
        return type.oid();
    }

    private void isVisible(Map<String, CatalogFunction> functions, String name, Kind kind) {
        functions.put(name, strict(arguments -> {
            Named object = objects.find(kind, arguments.number(0));
            return object == null ? null : CatalogObjects.isSearched(object.namespace());
        }));
    }
}
