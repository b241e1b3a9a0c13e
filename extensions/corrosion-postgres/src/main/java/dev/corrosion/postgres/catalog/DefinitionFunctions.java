package dev.corrosion.postgres.catalog;

import static dev.corrosion.postgres.catalog.CatalogFunction.strict;

import dev.corrosion.postgres.catalog.CatalogFunction.Arguments;
import dev.corrosion.postgres.catalog.CatalogObjects.Kind;
import dev.corrosion.postgres.catalog.CatalogObjects.Named;
import dev.corrosion.postgres.catalog.CatalogObjects.Signature;
import dev.corrosion.postgres.catalog.NodeSchema.IndexColumn;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Functions that return definitions, sizes and comments of objects. */
final class DefinitionFunctions {

    /** Functions about things that do not exist here or are not known. */
    private static final List<String> NULL = List.of(
            "obj_description",
            "col_description",
            "shobj_description",
            "pg_get_ruledef",
            "pg_get_functiondef",
            "pg_get_function_arg_default",
            "pg_get_function_sqlbody",
            "pg_get_partkeydef",
            "pg_get_partition_constraintdef",
            "pg_partition_root",
            "pg_partition_ancestors",
            "pg_sequence_last_value",
            "pg_get_statisticsobjdef",
            "pg_get_statisticsobjdef_columns",
            "pg_get_statisticsobjdef_expressions",
            "pg_relation_filenode",
            "pg_relation_filepath",
            "pg_relation_size",
            "pg_table_size",
            "pg_indexes_size",
            "pg_total_relation_size",
            "pg_database_size",
            "pg_tablespace_size",
            "pg_tablespace_location",
            "pg_collation_actual_version",
            "pg_database_collation_actual_version",
            "acldefault",
            "pg_stat_get_numscans",
            "pg_stat_get_live_tuples",
            "pg_stat_get_dead_tuples",
            "pg_stat_get_tuples_inserted",
            "pg_stat_get_last_analyze_time",
            "pg_stat_get_last_vacuum_time");

    private final CatalogObjects objects;

    DefinitionFunctions(CatalogObjects objects) {
        this.objects = objects;
    }

    void addTo(Map<String, CatalogFunction> functions) {
        NULL.forEach(name -> functions.put(name, arguments -> null));
        functions.put(
                "pg_get_expr",
                strict(arguments -> arguments.isTrue(2) ? Parentheses.remove(arguments.text(0)) : arguments.text(0)));
        functions.put("pg_get_triggerdef", strict(arguments -> objects.definition(arguments.number(0))));
        functions.put("pg_get_constraintdef", strict(arguments -> definition(arguments, 1)));
        functions.put("pg_get_viewdef", strict(this::view));
        functions.put("pg_get_indexdef", strict(this::index));
        functions.put("pg_get_function_arguments", strict(arguments -> function(arguments, Signature::arguments)));
        functions.put(
                "pg_get_function_identity_arguments", strict(arguments -> function(arguments, Signature::arguments)));
        functions.put("pg_get_function_result", strict(arguments -> function(arguments, Signature::result)));
        functions.put("pg_get_serial_sequence", strict(this::sequence));
        functions.put("pg_describe_object", strict(arguments -> "object " + arguments.number(1)));
        functions.put("pg_relation_is_publishable", strict(arguments -> false));
        functions.put("pg_relation_is_updatable", strict(arguments -> isWritable(arguments) ? 28 : 0));
        functions.put("pg_column_is_updatable", strict(this::isWritable));
        functions.put("pg_index_column_has_property", strict(this::hasProperty));
    }

    /** @param pretty index of the argument that asks for the short form */
    private @Nullable String definition(Arguments arguments, int pretty) {
        String definition = objects.definition(arguments.number(0));
        return definition != null && arguments.isTrue(pretty) ? Parentheses.removeIn(definition) : definition;
    }

    private @Nullable String function(Arguments arguments, Function<Signature, String> part) {
        Signature signature = objects.signature(arguments.number(0));
        return signature == null ? null : part.apply(signature);
    }

    /** Returns the name of a sequence; see {@link RelationRows#sequenceName}. */
    private @Nullable String sequence(Arguments arguments) {
        Named table = objects.find(Kind.RELATION, Identifiers.parse(arguments.text(0)));
        Named sequence = table == null
                ? null
                : objects.find(
                        Kind.RELATION, List.of("public", RelationRows.sequenceName(table.name(), arguments.text(1))));
        return sequence == null ? null : "public." + Identifiers.quote(sequence.name());
    }

    private @Nullable String view(Arguments arguments) {
        if (arguments.get(0) instanceof Number || arguments.text(0).matches("\\d+")) {
            return objects.definition(arguments.number(0));
        }
        Named view = objects.find(Kind.RELATION, Identifiers.parse(arguments.text(0)));
        return view == null ? null : objects.definition(view.oid());
    }

    private @Nullable String index(Arguments arguments) {
        int column = (int) arguments.number(1);
        if (column == 0) {
            return definition(arguments, 2);
        }
        List<IndexColumn> columns = objects.indexColumns(arguments.number(0));
        return column > 0 && column <= columns.size() ? columns.get(column - 1).text() : "";
    }

    /** Tables of users have no definition of their own, other than views. */
    private boolean isWritable(Arguments arguments) {
        Named relation = objects.find(Kind.RELATION, arguments.number(0));
        return relation != null
                && relation.namespace() == Oids.PUBLIC
                && objects.definition(arguments.number(0)) == null;
    }

    private @Nullable Boolean hasProperty(Arguments arguments) {
        List<IndexColumn> columns = objects.indexColumns(arguments.number(0));
        int column = (int) arguments.number(1);
        if (column < 1 || column > columns.size()) {
            return null;
        }
        boolean descending = columns.get(column - 1).descending();
        return switch (arguments.text(2)) {
            case "asc", "nulls_last" -> !descending;
            case "desc", "nulls_first" -> descending;
            default -> true;
        };
    }
}
