package dev.corrosion.discovery.consul;

import dev.corrosion.OverloadedException;
import dev.corrosion.discovery.catalog.Catalog;
import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.discovery.catalog.LookupMemory;
import dev.corrosion.discovery.entries.CatalogView;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Encodes the answers to lookups, and keeps them until their part of the catalogue changes. Thread-safe. */
final class Answers {

    /** Bytes of a kept answer besides its body and its parameters. */
    private static final int OVERHEAD = 600;

    /**
     * A read request.
     *
     * @param large whether the query itself needs much memory, not only its encoded result
     */
    record Lookup(ReadParameters parameters, CatalogScope scope, ResponseQuery query, boolean large) {}

    /** @param revision that of the scope in the snapshot that was read */
    record Answer(Lookup lookup, long revision, SerializedResponse content) {}

    private final LiveCatalog catalog;
    private final long maxBytes;

    /** In the order of their use. Guarded by this, like their size. */
    private final Map<ReadParameters, Answer> kept = new LinkedHashMap<>(16, 0.75f, true);

    private long bytes;

    /** @param maxBytes size of the kept answers, beyond which the least recently used ones are dropped */
    Answers(LiveCatalog catalog, long maxBytes) {
        this.catalog = catalog;
        this.maxBytes = maxBytes;
    }

    /** Returns the current answer if it is kept. Does not block. */
    @Nullable Answer kept(ReadParameters parameters) {
        Answer answer;
        synchronized (this) {
            answer = kept.get(parameters);
        }
        return answer != null && answer.revision() == answer.lookup().scope().revision(catalog.current())
                ? answer
                : null;
    }

    /**
     * Returns the current answer.
     *
     * @throws OverloadedException if the catalogue is not being updated
     */
    Answer get(Lookup lookup) {
        try (LookupMemory.Lease memory = LookupMemory.SHARED.lease()) {
            Answer known = kept(lookup.parameters());
            if (known == null && lookup.large()) {
                memory.reserveLarge();
                known = kept(lookup.parameters()); // from the request that this one has waited for
            }
            return known == null ? encode(lookup, memory) : known;
        }
    }

    private Answer encode(Lookup lookup, LookupMemory.Lease memory) {
        boolean ofAgent = lookup.scope().equals(CatalogScope.AGENT);
        Catalog now = ofAgent ? Objects.requireNonNullElse(catalog.latest(), Catalog.EMPTY) : catalog.current();
        if (lookup.scope().kind() == CatalogScope.Kind.SERVICE) {
            catalog.unconnected()
                    .require(lookup.scope().namespace(), lookup.scope().service());
        } else if (!ofAgent) {
            catalog.unconnected().requireAny();
        }
        Answer answer = new Answer(
                lookup,
                lookup.scope().revision(now),
                SerializedResponse.of(lookup.query().execute(new CatalogView(now)), memory));
        if (!ofAgent && size(answer) <= maxBytes / 2) {
            keep(answer);
        }
        return answer;
    }

    private synchronized void keep(Answer answer) {
        Answer replaced = kept.put(answer.lookup().parameters(), answer);
        bytes += size(answer) - (replaced == null ? 0 : size(replaced));
        Iterator<Answer> oldestFirst = kept.values().iterator();
        while (bytes > maxBytes) {
            bytes -= size(oldestFirst.next());
            oldestFirst.remove();
        }
    }

    private static long size(Answer answer) {
        return OVERHEAD
                + answer.content().json().length
                + answer.lookup().parameters().bytes();
    }
}
