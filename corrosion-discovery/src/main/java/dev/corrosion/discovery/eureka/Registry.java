package dev.corrosion.discovery.eureka;

import dev.corrosion.Corrosion;
import dev.corrosion.WriteResult;
import dev.corrosion.discovery.eureka.Instance.Name;
import dev.corrosion.discovery.eureka.Registration.Origin;
import dev.corrosion.discovery.eureka.Registration.State;
import dev.corrosion.discovery.writer.CatalogWrite;
import dev.corrosion.internal.ModuleSql;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Changes the rows of Eureka's instances. Any node may get any request for an instance, and becomes its owner by that. Changes
 * are decided by the rows in the database, which the catalogue in memory may not have yet. Thread-safe; waits for the writer.
 */
final class Registry {

    private static final int LOCKS = 64;

    private final Corrosion corrosion;
    private final String namespace;
    private final Leases leases;
    private final Listing listing;
    private final InstantSource clock;
    private final List<Object> locks = Stream.generate(Object::new).limit(LOCKS).toList();

    Registry(Corrosion corrosion, String namespace, Leases leases, Listing listing, InstantSource clock) {
        this.listing = listing;
        this.corrosion = corrosion;
        this.namespace = namespace;
        this.leases = leases;
        this.clock = clock;
    }

    String self() {
        return corrosion.actorId().toString();
    }

    boolean owns(Registration row) {
        return row.node().equals(self());
    }

    /** The lease of a copy does not depend on the heartbeats of its client. */
    static Duration timeout(Instance instance, Origin origin) {
        return (origin == Origin.COPY ? Instance.Lease.DEFAULT : instance.lease()).timeout();
    }

    /** Runs an action on the rows of an instance, while no other one does so on this node. */
    <T> T edit(Name name, Function<Rows, T> action) {
        synchronized (locks.get(Math.floorMod(name.hashCode(), LOCKS))) {
            return action.apply(new Rows(name));
        }
    }

    /** The rows of an instance: normally one, but several if nodes have taken it over without knowing of each other. */
    final class Rows {

        private final Name name;
        private final String ownKey;
        private final List<Registration> all;

        private Rows(Name name) {
            this.name = name;
            this.ownKey = InstanceRows.key(namespace, name, self());
            this.all = ModuleSql.query(corrosion, InstanceRows.select(namespace, name.id())).stream()
                    .map(InstanceRows::read)
                    .filter(row -> row.origin() != Origin.OTHER && row.name().equals(name))
                    .sorted(Registration.PRECEDENCE.reversed())
                    .toList();
        }

        /** Returns the row that counts. */
        @Nullable Registration current() {
            return all.isEmpty() ? null : all.get(0);
        }

        /** Returns the instance if a client has registered it with the cluster. */
        @Nullable Instance registered() {
            Registration row = current();
            return row != null && row.origin() == Origin.CLIENT ? row.instance() : null;
        }

        /** Makes a row of this node the only one, and renews its lease. Writes nothing if the rows are as they should be. */
        WriteResult put(Instance instance, Origin origin) {
            leases.requireRoom(instance);
            if (all.isEmpty()) {
                listing.requireRoom();
            }
            CatalogWrite write = new CatalogWrite();
            all.stream()
                    .map(Registration::key)
                    .filter(key -> !key.equals(ownKey))
                    .forEach(write::deleteInstance);
            Registration row = current();
            if (row == null
                    || !row.key().equals(ownKey)
                    || !owns(row)
                    || !row.instance().equals(instance)
                    || row.origin() != origin
                    || row.state() != State.INTACT) {
                long now = clock.millis();
                long registered = row == null ? now : row.registered();
                long updated = row == null ? now : Math.max(now, row.updated() + 1);
                Registration own =
                        new Registration(instance, origin, State.INTACT, ownKey, self(), registered, updated);
                InstanceRows.wanted(namespace, own).forEach(write::put);
            }
            WriteResult result = commit(write);
            leases.begin(instance, timeout(instance, origin), true);
            return result;
        }

        /** Removes the instance, whichever node owns it. */
        WriteResult remove() {
            return remove(all.stream().map(Registration::key));
        }

        /** Removes only what this node has written, also if a part of it has been deleted. */
        WriteResult removeOwn() {
            return remove(Stream.concat(
                            Stream.of(ownKey),
                            all.stream().filter(Registry.this::owns).map(Registration::key))
                    .distinct());
        }

        private WriteResult remove(Stream<String> keys) {
            CatalogWrite write = new CatalogWrite();
            keys.forEach(write::deleteInstance);
            WriteResult result = commit(write);
            leases.end(name);
            return result;
        }
    }

    WriteResult commit(CatalogWrite write) {
        return write.commit(corrosion);
    }

    /** Returns the result of an edit that has changed nothing. */
    WriteResult nothing() {
        return commit(new CatalogWrite());
    }
}
