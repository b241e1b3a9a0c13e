package dev.corrosion.client.diagnosis;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.client.diagnosis.Finding.Subject;
import dev.corrosion.internal.ModuleSql;
import java.util.List;
import java.util.function.Supplier;

/** Reads which running instances have rejected a change of the table {@code config}. */
final class ConfigFindings implements Supplier<List<Finding>> {

    static final String TABLE = "config_rejections";

    private static final Statement REJECTIONS = Statement.of("""
            SELECT keys, min(reason) AS reason, count(*) AS total,
                group_concat(instance, ', ' ORDER BY instance) FILTER (WHERE position <= ?) AS instances
            FROM (SELECT r.*, row_number() OVER (PARTITION BY r.keys ORDER BY r.instance) AS position
                FROM config_rejections r JOIN corrosion_members n ON n.id = r.node_id
                WHERE n.state IN ('ALIVE', 'SUSPECT') AND r.valid_until > unixepoch())
            GROUP BY keys ORDER BY keys LIMIT ?""", Diagnosis.MAX_NAMES, Diagnosis.MAX_NAMES);

    private final Corrosion corrosion;

    ConfigFindings(Corrosion corrosion) {
        this.corrosion = corrosion;
    }

    @Override
    public List<Finding> get() {
        try {
            return ModuleSql.query(corrosion, REJECTIONS).stream()
                    .map(ConfigFindings::finding)
                    .toList();
        } catch (CorrosionException e) {
            return List.of(Finding.incomplete("rejected configuration could not be read: " + e.getMessage()));
        }
    }

    private static Finding finding(Row row) {
        long omitted = row.getLong("total") - Diagnosis.MAX_NAMES;
        return Finding.warning(
                Subject.NODE,
                "The configuration " + row.get("keys") + " was rejected by " + row.get("instances")
                        + (omitted > 0 ? " and " + omitted + " more" : "") + ": " + row.get("reason")
                        + ". They keep their former configuration and apply no other change until this is corrected,"
                        + " for example with 'corrosion config set'.");
    }
}
