package dev.corrosion.console;

import dev.corrosion.client.diagnosis.Finding;
import dev.corrosion.delivery.DeliveryTables;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A finding of the diagnosis, with the view of the page that has its details. */
final class Attention {

    private Attention() {}

    static Map<String, @Nullable Object> item(Finding finding) {
        String view =
                switch (finding.subject()) {
                    case NODE -> finding.text().contains(DeliveryTables.FAILED) ? "listeners" : null;
                    case MEMBERS -> "members";
                    case SERVICES -> finding.service() == null ? "services" : "instances";
                };
        Map<String, @Nullable Object> details = new Fields()
                .with("name", view)
                .with("service", finding.service())
                .map();
        return new Fields()
                .with("level", finding.level())
                .with("text", finding.text())
                .with("view", view == null ? null : details)
                .map();
    }
}
