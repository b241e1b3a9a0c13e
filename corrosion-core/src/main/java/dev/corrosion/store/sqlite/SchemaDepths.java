package dev.corrosion.store.sqlite;

import dev.corrosion.internal.BoundedMap;
import dev.corrosion.sql.Nesting;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.store.sqlite.rewrite.TimeKinds;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * Tells the native stack that a statement needs with the views, triggers and tables that it reaches. All connections of a file share one,
 * which learns a definition before it runs. It forgets none until they are closed, since a change may be rolled back. Thread-safe.
 */
final class SchemaDepths {

    /**
     * What a statement needs.
     *
     * @param bytes to compile and run it. SQLite may compile it again at the start of any run
     * @param running for each further row
     * @param patternParameters most parameters in one pattern of LIKE or GLOB, whose wildcards add to both
     * @param revision of the definitions from which this follows
     */
    record Need(long bytes, int running, int patternParameters, int revision) {}

    /** A change of the schema, or its rollback, with the {@code schema_version} after it. It may not be committed yet. */
    record Changed(long number, long version) {}

    /** Most that SQLite needs to read a schema or to free it, which any statement may cause. */
    static final int MAX_LOADING = 256 << 10;

    /** Enough for the node's own views, which are large but flat. */
    private static final int OWN_VIEWS = 128 << 10;

    /** The frames that do not repeat. */
    private static final int BASE = 16 << 10;

    private static final int MAX_CACHED_LENGTH = 4096;

    /** What a column adds to the expressions in the node's own triggers. */
    private static final int COLUMN = 2 * SqlDepth.OPERATOR;

    private static final List<String> KINDS = List.of("TABLE", "VIEW", "TRIGGER", "INDEX");

    /** Reading the node's own triggers would slow the start. They are allowed for with the columns of their table. */
    private static final Pattern OWN_TRIGGER =
            Pattern.compile("CREATE (?:TEMP\\w* )?TRIGGER (?:IF NOT EXISTS )?(?:\\w+\\.)?\"?__corrosion");

    private static final Map<String, SchemaDepths> OPEN = new HashMap<>();

    /** All that is known under the name of a table or view. */
    private static final class Definitions {
        /** Tables and indexes end a path through the schema, so only the largest counts. */
        long table;

        long indexes;
        long ownTriggers;
        long view;
        long allTriggers;
        final Map<String, Long> triggers = new HashMap<>();
        final Set<String> reads = new HashSet<>();
        final Set<String> writes = new HashSet<>();
        int running;

        /** Like {@link #running}, for what only a write computes. */
        int writing;
    }

    /** Has the same life, since it also knows the file. */
    final TimeKinds timeKinds = new TimeKinds();

    private final String file;
    private final Map<String, Definitions> byName = new ConcurrentHashMap<>();
    private final Map<String, Need> recent = BoundedMap.lru(512);
    private int connections;
    private long loading;
    private long version = -1;
    private volatile int revision;
    private volatile Changed lastChange = new Changed(0, 0);

    private SchemaDepths(String file) {
        this.file = file;
    }

    /** Returns that of a file. The caller must {@link #release} it. */
    static SchemaDepths acquire(String database) {
        synchronized (OPEN) {
            SchemaDepths depths = database.equals(":memory:")
                    ? new SchemaDepths(database)
                    : OPEN.computeIfAbsent(database, SchemaDepths::new);
            depths.connections++;
            return depths;
        }
    }

    void release() {
        synchronized (OPEN) {
            if (--connections == 0) {
                OPEN.remove(file, this);
            }
        }
    }

    int revision() {
        return revision;
    }

    Changed lastChange() {
        return lastChange;
    }

    /** Tells all connections that what they know of the schema may be out of date. */
    synchronized void announce(long schemaVersion) {
        lastChange = new Changed(lastChange.number() + 1, schemaVersion);
    }

    /** Returns whether the definitions of this {@code schema_version} are known. */
    synchronized boolean knows(long schemaVersion) {
        return version == schemaVersion;
    }

    synchronized void learned(long schemaVersion) {
        version = schemaVersion;
        announce(schemaVersion);
        changed();
    }

    /** Returns what opening and closing a connection need. */
    synchronized long loading() {
        return version < 0 ? MAX_LOADING : loading;
    }

    private synchronized void changed() {
        recent.clear();
        revision++;
    }

    /** Returns what a statement needs, and learns what it defines. */
    Need of(String sql) {
        synchronized (this) {
            Need known = sql.length() > MAX_CACHED_LENGTH ? null : recent.get(sql);
            if (known != null) {
                return known;
            }
        }
        if (sql.startsWith("CREATE ") && OWN_TRIGGER.matcher(sql).lookingAt()) {
            return new Need(MAX_LOADING, 0, 0, revision);
        }
        int before = revision;
        Set<String> names = new HashSet<>();
        SqlDepth own = new SqlDepth(sql, name -> {
            if (byName.containsKey(name)) {
                names.add(name);
            }
        });
        boolean defines = !own.head.isEmpty();
        synchronized (this) {
            if (defines && own.compiling < NativeStack.MAX) {
                define(sql);
            }
            Need need = sum(own, names, defines, defines ? revision : before);
            if (!defines && before == revision && sql.length() <= MAX_CACHED_LENGTH) {
                recent.put(sql, need);
            }
            return need;
        }
    }

    private Need sum(SqlDepth own, Set<String> names, boolean defines, int revision) {
        Set<String> reached = own.readsSchema ? byName.keySet() : names;
        boolean writes = own.writes || own.readsSchema;
        long path = 0;
        long end = 0;
        long ownViews = 0;
        int running = own.running;
        Deque<String> open = new ArrayDeque<>(reached);
        while (!open.isEmpty()) {
            String current = open.pop();
            Definitions next = byName.get(current);
            if (next == null) {
                continue;
            }
            if (next.view > 0 && (current.equals("corrosion_changes") || current.startsWith("__corrosion"))) {
                ownViews = OWN_VIEWS;
                continue;
            }
            path += next.view;
            end = Math.max(end, next.table + next.indexes + (writes ? next.ownTriggers : 0));
            running = Math.max(running, Math.max(next.running, writes ? next.writing : 0));
            if (writes) {
                path += next.allTriggers;
            }
            if (!own.readsSchema && !(next.reads.isEmpty() && next.writes.isEmpty())) {
                next.reads.stream().filter(reached::add).forEach(open::push);
                next.writes.stream().filter(name -> writes && reached.add(name)).forEach(open::push);
            }
        }
        long bytes = BASE + own.compiling + path + end + ownViews;
        // A schema that is too deep to be used can still be inspected and changed.
        if (own.readsSchema || (defines && own.compiling < NativeStack.MAX)) {
            bytes = Math.min(bytes, NativeStack.MAX);
        }
        return new Need(Math.max(bytes, Math.max(running, loading())), running, own.patternParameters, revision);
    }

    /** Learns a CREATE or an ALTER TABLE. */
    synchronized void define(String sql) {
        Set<String> names = new HashSet<>();
        SqlDepth depth = new SqlDepth(sql, names::add);
        List<SqlToken> head = depth.head;
        int kind = Nesting.find(head, 0, i -> KINDS.stream().anyMatch(head.get(i)::is));
        if (kind + 1 >= head.size()) {
            return; // SQLite refuses it
        }
        String name = nameAt(head, kind + (head.get(kind + 1).is("IF") ? 4 : 1));
        boolean alters = head.get(0).is("ALTER");
        int to = Nesting.find(
                head, kind, i -> head.get(i).is("TO") && head.get(i - 1).is("RENAME"));
        boolean attached = head.get(kind).is("TRIGGER") || head.get(kind).is("INDEX");
        int target = attached ? Nesting.find(head, kind, "ON") : to;
        Definitions of = byName.computeIfAbsent(
                target < head.size() ? nameAt(head, target + 1) : name, unknown -> new Definitions());
        if (head.get(kind).is("VIEW")) {
            of.view = Math.max(of.view, depth.compiling);
            of.reads.addAll(names);
        } else if (head.get(kind).is("TRIGGER")) {
            of.allTriggers -= of.triggers.getOrDefault(name, 0L);
            of.allTriggers += of.triggers.merge(name, depth.compiling, Math::max);
            of.writes.addAll(names);
        } else if (attached) {
            of.indexes = Math.max(of.indexes, depth.compiling);
        } else if (alters) {
            of.table += depth.compiling;
            of.ownTriggers += COLUMN;
            of.reads.add(name);
        } else {
            of.table = Math.max(of.table, depth.compiling);
            of.ownTriggers = Math.max(of.ownTriggers, (depth.commas + 1L) * COLUMN);
            if (head.get(1).is("VIRTUAL")) {
                of.reads.addAll(names); // its content may be a view
            }
        }
        if (head.get(kind).is("TABLE") && names.contains("references") && names.contains("delete")) {
            defineActions(name, SqlTokenizer.tokenizeStored(sql));
        }
        if (head.get(kind).is("VIEW") || head.get(1).is("VIRTUAL") || (!attached && depth.generates)) {
            of.running = Math.max(of.running, depth.running);
        }
        of.writing = Math.max(of.writing, depth.running);
        long read = BASE + Math.max(depth.loading, of.ownTriggers / SqlDepth.OPERATOR * SqlDepth.LEVEL);
        loading = Math.max(loading, Math.min(read, MAX_LOADING));
        changed();
    }

    /** The node's trigger on a parent may run the action of a foreign key, and with it the triggers of the child. */
    private void defineActions(String child, List<SqlToken> tokens) {
        for (int i = 0; i < tokens.size(); i++) {
            if (tokens.get(i).is("REFERENCES")) {
                Definitions parent = byName.computeIfAbsent(nameAt(tokens, i + 1), unknown -> new Definitions());
                if (parent.writes.add(child)) {
                    parent.allTriggers += SqlDepth.GROUP;
                }
            }
        }
    }

    /** Returns a name without that of its database. */
    private static String nameAt(List<SqlToken> tokens, int at) {
        int last = at + 1 < tokens.size() && tokens.get(at + 1).is(".") ? at + 2 : at;
        return last < tokens.size() ? SqlDepth.nameOf(tokens.get(last)) : "";
    }
}
