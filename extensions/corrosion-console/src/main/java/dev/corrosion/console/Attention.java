package dev.corrosion.console;

import dev.corrosion.client.diagnosis.Finding;
import dev.corrosion.delivery.DeliveryTables;

/** A finding of the diagnosis, with the view of the page that has its details. */
final class Attention {

    private Attention() {}

    static Fields item(Finding finding) {
        String view =
                switch (finding.subject()) {
                    case NODE -> finding.text().contains(DeliveryTables.FAILED) ? "listeners" : null;
                    case MEMBERS -> "members";
                    case SERVICES -> finding.service() == null ? "services" : "instances";
                };
        Fields details = new Fields().with("name", view).with("service", finding.service());
        return new Fields()
                .with("level", finding.level())
                .with("text", finding.text())
                .with("view", view == null ? null : details);
    }
}
