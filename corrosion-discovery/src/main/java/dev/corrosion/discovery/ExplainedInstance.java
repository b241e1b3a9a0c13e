package dev.corrosion.discovery;

import static dev.corrosion.discovery.Standing.OUT;
import static dev.corrosion.discovery.catalog.Columns.text;

import dev.corrosion.Internal;
import dev.corrosion.Row;
import dev.corrosion.discovery.InstanceIndex.InstanceEntry;
import dev.corrosion.discovery.catalog.CatalogRow;
import dev.corrosion.discovery.catalog.Shares;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;

/**
 * An instance, and why lookups leave it out.
 *
 * @param instance as lookups return it, if they do
 * @param reason a sentence without a full stop; null if lookups return the instance
 */
@Internal
public record ExplainedInstance(
        CorrosionServiceInstance instance, @Nullable String reason) {

    static List<ExplainedInstance> of(List<CatalogRow> rows, InstanceFilter filter, boolean includeUnhealthy) {
        List<InstanceEntry> all = rows.stream()
                .map(row -> new InstanceEntry(parse(row), row.callable()))
                .toList();
        Map<String, CorrosionServiceInstance> selected = new HashMap<>();
        InstanceSelector.select(all, filter, includeUnhealthy)
                .forEach(one -> selected.put(identity(one), (CorrosionServiceInstance) one));
        List<ExplainedInstance> explained = new ArrayList<>();
        for (int i = 0; i < rows.size(); i++) {
            CorrosionServiceInstance own = all.get(i).instance();
            CorrosionServiceInstance returned = selected.get(identity(own));
            explained.add(
                    returned != null && returned.getStanding() == own.getStanding()
                            ? new ExplainedInstance(returned, null)
                            : new ExplainedInstance(own, reason(rows.get(i), filter.accepts(own))));
        }
        return explained;
    }

    private static String identity(ServiceInstance instance) {
        return instance.getInstanceId() + " " + instance.getUri();
    }

    private static CorrosionServiceInstance parse(CatalogRow row) {
        var valid = ServiceRow.parse(row.row(), row.standing(), Shares.Share.of(row.row()), new InvalidRowLogger());
        String status = text(row.row(), "status");
        return valid != null && row.callable()
                ? valid
                : new CorrosionServiceInstance(
                        row.id(), row.service(), "", "", 0, false, "", Map.of(), List.of(), status, OUT, null);
    }

    private static String reason(CatalogRow instance, boolean hasTags) {
        Row row = instance.row();
        Shares.Share share = Shares.Share.of(row);
        String detail = text(row, "status_detail");
        if (share != null && share.points() == 0) {
            return share.sentence();
        } else if (!instance.callable()) {
            return "It is registered without a valid host and port";
        } else if (!"UP".equals(row.get("status"))) {
            return "It reports " + text(row, "status") + (detail.isBlank() ? "" : ": " + detail);
        } else if (row.getLong("critical") > 0) {
            return "One of its checks is critical";
        } else if (instance.refused()) {
            return "Its node does not answer, and its port has refused a connection since";
        } else if (instance.standing() == OUT) {
            return "Its node is down, has left, or has restarted since the instance registered";
        } else if (!hasTags) {
            return "It lacks the query tags of this application";
        }
        return instance.standing() == Standing.UP
                ? "Traffic rules give all calls to other instances"
                : "Its node is suspect, down or restarting, and the service has better instances";
    }
}
