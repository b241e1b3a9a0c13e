package dev.corrosion.transport.network;

import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which address of this machine a running node uses. The choice at the start is a guess if the seed name does not resolve yet, so
 * the node goes on looking it up, and takes the address that it would have chosen with the answer.
 *
 * <p>An address is <em>confirmed</em> once the seed nodes indicate it and a link uses it. From then on DNS cannot change it for as long as
 * this machine has it. Thread-safe.
 */
public final class AddressChoice {

    /**
     * The address to use.
     *
     * @param isProven whether it leads to a seed node to which a link is open, so that a further check could add nothing
     */
    public record Choice(InetAddress address, boolean isProven) {}

    private final InetAddress bound;
    private AdvertisedHost host;
    private @Nullable InetAddress confirmed;

    public AddressChoice(AdvertisedHost host, InetAddress bound) {
        this.host = host;
        this.bound = bound;
    }

    /**
     * Returns the address to use from now on. May block for a lookup.
     *
     * @param present the addresses of this machine
     * @param peers the addresses at the other ends of the open links
     */
    public synchronized Choice next(InetAddress used, List<InetAddress> present, Set<InetAddress> peers) {
        InetAddress existing = host.follow(used, bound, present);
        if (!existing.equals(used)) {
            return new Choice(existing, false);
        }
        if (!used.equals(confirmed)
                && host.name() == null
                && present.contains(used)
                && present.stream().filter(ReachableAddress::isUsable).count() > 1) {
            return bySeeds(used, present, peers);
        }
        return new Choice(used, false);
    }

    private Choice bySeeds(InetAddress used, List<InetAddress> present, Set<InetAddress> peers) {
        Choice unchanged = new Choice(used, false);
        boolean isInUse = indicatedBy(List.copyOf(peers)).contains(used);
        if (!isInUse || !indicatedBy(host.nodes()).contains(used)) {
            lookUp();
        }
        if (indicatedBy(host.nodes()).contains(used)) {
            confirmed = isInUse ? used : null;
            return unchanged;
        }
        // A node that has peers does not leave its address for a seed node that may not exist.
        List<InetAddress> trusted = host.nodes().stream()
                .filter(seed -> peers.isEmpty() || peers.contains(seed) || present.contains(seed))
                .toList();
        List<InetAddress> indicated = indicatedBy(trusted);
        InetAddress chosen = indicated.isEmpty() ? used : host.knowing(trusted).choose();
        boolean isLinked = trusted.stream().anyMatch(seed -> peers.contains(seed) && !present.contains(seed));
        return indicated.contains(chosen) ? new Choice(chosen, isLinked) : unchanged;
    }

    /** A failed lookup leaves the last answer in place. */
    private void lookUp() {
        List<InetAddress> found = host.lookUp().get();
        if (!found.isEmpty()) {
            host = host.knowing(found);
        }
    }

    private List<InetAddress> indicatedBy(List<InetAddress> nodes) {
        return ReachableAddress.indicatedBy(host.network(), nodes);
    }
}
