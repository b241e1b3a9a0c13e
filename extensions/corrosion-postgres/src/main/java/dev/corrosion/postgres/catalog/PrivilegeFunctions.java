package dev.corrosion.postgres.catalog;

import java.util.List;
import java.util.Map;

/** Functions about the rights of roles. What a client may do is decided by the server when it does it; here everything is granted. */
final class PrivilegeFunctions {

    private static final List<String> OBJECTS = List.of(
            "table",
            "any_column",
            "column",
            "schema",
            "database",
            "function",
            "language",
            "sequence",
            "tablespace",
            "type",
            "server",
            "foreign_data_wrapper",
            "parameter");

    private PrivilegeFunctions() {}

    static void addTo(Map<String, CatalogFunction> functions) {
        for (String object : OBJECTS) {
            functions.put("has_" + object + "_privilege", CatalogFunction.strict(arguments -> true));
        }
        functions.put("pg_has_role", CatalogFunction.strict(arguments -> true));
        functions.put("row_security_active", CatalogFunction.strict(arguments -> false));
    }
}
