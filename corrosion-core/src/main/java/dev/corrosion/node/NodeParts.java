package dev.corrosion.node;

import dev.corrosion.node.antientropy.AntiEntropy;
import dev.corrosion.node.damage.DamageWatch;
import dev.corrosion.node.damage.Healing;
import dev.corrosion.node.keys.KeyGenerator;
import dev.corrosion.node.lookups.PeerLookups;
import dev.corrosion.node.members.Membership;
import dev.corrosion.node.replication.Replication;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.runtime.StallDetector;
import dev.corrosion.node.security.NodeSecurity;
import dev.corrosion.node.snapshot.Backups;
import dev.corrosion.node.time.ClockSkew;
import dev.corrosion.node.time.RowExpiry;
import dev.corrosion.node.tombstones.HorizonAlignment;
import dev.corrosion.node.tombstones.TombstoneCollector;
import dev.corrosion.node.verify.Verifier;
import dev.corrosion.subscription.Subscriptions;

/** Components of a running node, for message dispatch, status and metrics. */
record NodeParts(
        NodeContext context,
        Membership membership,
        Replication replication,
        HorizonAlignment horizons,
        TombstoneCollector tombstones,
        AntiEntropy antiEntropy,
        Subscriptions subscriptions,
        Verifier verifier,
        StallDetector stalls,
        NodeSecurity security,
        Backups backups,
        ClockSkew clocks,
        KeyGenerator keys,
        RowExpiry expiry,
        IdentityRenewal identity,
        DamageWatch damage,
        Healing healing,
        PeerLookups lookups,
        HandOver handOver) {}
