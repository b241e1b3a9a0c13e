package dev.corrosion.internal;

import dev.corrosion.SubscriptionEvent.RowSnapshot;
import java.util.List;

/**
 * In the context of a subscriber, under this class, if it will go on with another node. A node that closes first delivers all
 * of its changes to such a subscriber, and then names the result that they lead to. So the subscriber need not keep a copy.
 */
public interface LastResultListener {

    /** Called before the subscription completes, unless the node could not finish its work. */
    void endsWith(List<RowSnapshot> rows);
}
