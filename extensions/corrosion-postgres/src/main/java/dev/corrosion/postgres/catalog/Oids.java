package dev.corrosion.postgres.catalog;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.zip.CRC32;

/**
 * Numbers of objects. They are hashes of the names, so that an object has the same number after a restart and on other nodes. Of two
 * objects with the same hash the second one gets the next free number.
 */
final class Oids {

    /** Role that owns everything. */
    static final int OWNER = 10;

    static final int PG_CATALOG = 11;
    static final int PUBLIC = 2200;
    static final int INFORMATION_SCHEMA = 13000;

    /** Access methods. */
    static final int HEAP = 2;

    static final int BTREE = 403;

    /** Operator class of all indexes. */
    static final int TEXT_OPS = 3126;

    /** First number that PostgreSQL uses for objects of users. */
    static final int FIRST = 16384;

    private final Set<Integer> used = new HashSet<>();

    /** @param kind distinguishes objects that may have the same name, such as a table and a constraint */
    int next(String kind, String name) {
        CRC32 hash = new CRC32();
        hash.update((kind + ' ' + name).getBytes(StandardCharsets.UTF_8));
        int oid = FIRST + (int) (hash.getValue() & 0x3fff_ffff);
        while (!used.add(oid)) {
            oid++;
        }
        return oid;
    }
}
