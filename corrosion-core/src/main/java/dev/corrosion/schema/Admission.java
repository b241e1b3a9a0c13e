package dev.corrosion.schema;

import dev.corrosion.crdt.ForeignKey;
import dev.corrosion.internal.Texts;
import dev.corrosion.protocol.TableDeclaration;
import dev.corrosion.protocol.TableShape;
import dev.corrosion.sql.SqlNames;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether a cluster may take the tables of a schema. It refuses only what the schema would begin: a contradiction that the
 * cluster already has must not keep the instances of either side from starting. Immutable.
 */
public final class Admission {

    private static final int MAX_OBJECTIONS = 10;

    private final ProposedSchema schema;
    private final List<TableDeclaration> previous;
    private final List<TableDeclaration> news;
    private final List<TableDeclaration> leftovers;
    private final DoubtfulConstraints doubtful;

    /**
     * @param previous the tables that this node has declared to the cluster until now
     * @param leftovers see {@link ProposedSchema#leftovers}
     * @param doubtful see {@link ProposedSchema#doubtfulConstraints}
     */
    public Admission(
            ProposedSchema schema,
            List<TableDeclaration> previous,
            List<TableDeclaration> leftovers,
            DoubtfulConstraints doubtful) {
        this.doubtful = doubtful;
        this.leftovers = List.copyOf(leftovers);
        Set<Long> ids = previous.stream().map(TableDeclaration::id).collect(Collectors.toSet());
        this.schema = schema;
        this.previous = List.copyOf(previous);
        this.news = schema.ofApplication().stream()
                .filter(one -> !ids.contains(one.id()))
                .toList();
    }

    public boolean needsDecision() {
        return !news.isEmpty() || !leftovers.isEmpty() || !doubtful.isEmpty();
    }

    /** Returns the declarations that this node has not made before. */
    public List<TableDeclaration> news() {
        return news;
    }

    /** Returns whether the decision depends on the releases of members other than those that are known to run. */
    public boolean dependsOnMembers(ClusterTables cluster, Map<Long, String> running) {
        Map<String, List<TableDeclaration>> byName = cluster.byName();
        return news.stream().anyMatch(own -> {
            List<TableDeclaration> others = namesakes(own, byName);
            return addedRequirements(own, others, running)
                    .anyMatch(column -> lacking(own, column, others).findAny().isPresent());
        });
    }

    /**
     * Returns why the schema is refused, with the remedies.
     *
     * @param running the ids of the declarations that running members have, each with the address of such a member
     */
    public Optional<String> objection(ClusterTables cluster, Map<Long, String> running) {
        Map<String, List<TableDeclaration>> byName = cluster.byName();
        Stream<String> ofNews = news.stream().flatMap(own -> {
            List<TableDeclaration> others = namesakes(own, byName);
            return otherTable(own, others, running.keySet())
                    .map(other -> describe(own, other))
                    .or(() -> missingColumn(own, others, running))
                    .stream();
        });
        Stream<String> ofLeftovers = leftovers.stream()
                .flatMap(
                        own -> otherTable(own, namesakes(own, byName), running.keySet())
                                .map(other -> describeLeftover(own, other))
                                .stream());
        Stream<String> ofKeys = doubtful.keys().stream().flatMap(key -> unenforceable(key, byName).stream());
        Stream<String> ofChecks = doubtful.checks().stream()
                .filter(check -> !isDeclaredBefore(check.table(), byName))
                .map(InexactCheck::objection);
        return Stream.of(ofNews, ofLeftovers, ofKeys, ofChecks)
                .flatMap(objections -> objections)
                .limit(MAX_OBJECTIONS)
                .map(Texts::oneLine)
                .reduce((one, other) -> one + ". Also, " + other);
    }

    /** A declaration does not tell all its constraints, so one that the cluster knows from an earlier instance counts as unchanged. */
    private boolean isDeclaredBefore(String table, Map<String, List<TableDeclaration>> byName) {
        return news.stream()
                .filter(own -> SqlNames.same(own.shape().name(), table))
                .anyMatch(own -> namesakes(own, byName).stream().anyMatch(other -> other.id() == own.id()));
    }

    private Optional<String> unenforceable(ForeignKey key, Map<String, List<TableDeclaration>> byName) {
        boolean ownParent = schema.declared.table(key.parent()).isPresent();
        List<TableDeclaration> parents = byName.getOrDefault(SqlNames.lower(key.parent()), List.of());
        if (isDeclaredBefore(key.child(), byName)
                || (!ownParent
                        && parents.stream().anyMatch(one -> key.referredKey(keyOf(one.shape()))
                                .isPresent()))) {
            return Optional.empty();
        }
        return Optional.of("the foreign key of " + key.describe() + " cannot be enforced, since "
                + (ownParent || !parents.isEmpty()
                        ? "it does not refer to the primary key of " + key.parent() + ". Refer to that key"
                        : "this node has no table " + key.parent() + ". Declare that table in this schema too")
                + ", or remove the REFERENCES clause");
    }

    private static List<String> keyOf(TableShape shape) {
        return shape.key().stream().map(TableShape.Column::name).toList();
    }

    private static List<TableDeclaration> namesakes(TableDeclaration own, Map<String, List<TableDeclaration>> byName) {
        return byName.getOrDefault(SqlNames.lower(own.shape().name()), List.of());
    }

    /** @param others oldest first. Their applications need not run, since their rows are there all the same */
    private Optional<TableDeclaration> otherTable(
            TableDeclaration own, List<TableDeclaration> others, Set<Long> running) {
        TableShape shape = own.shape();
        if (previous.stream().anyMatch(one -> SqlNames.same(one.shape().name(), shape.name()))
                || others.stream().anyMatch(one -> one.application().equals(own.application()))
                || others.stream().anyMatch(one -> isPartOf(shape, one.shape()))) {
            return Optional.empty();
        }
        Map<String, TableDeclaration> latest = new HashMap<>();
        others.forEach(one -> latest.put(one.application(), one));
        return others.stream()
                .filter(one -> running.contains(one.id()) || latest.containsValue(one))
                .filter(one -> !isPartOf(one.shape(), shape))
                .findFirst();
    }

    private static boolean isPartOf(TableShape part, TableShape whole) {
        return part.describeKey().equals(whole.describeKey())
                && only(part, whole).isEmpty();
    }

    private static List<String> only(TableShape shape, TableShape other) {
        Set<String> theirs =
                other.columns().stream().map(TableShape.Column::name).collect(Collectors.toSet());
        return shape.columns().stream()
                .map(TableShape.Column::name)
                .filter(column -> !theirs.contains(column))
                .toList();
    }

    private static String describe(TableDeclaration own, TableDeclaration other) {
        String table = own.shape().name();
        String prefix = own.application().isEmpty() ? "my" : own.application().replaceAll("\\W", "_");
        return name(own) + " declares the table " + table + " with " + difference(own.shape(), other.shape())
                + ", but " + name(other) + " has declared it in this cluster with "
                + difference(other.shape(), own.shape())
                + ". Table names are cluster-wide, so each could change and delete the rows of the other. Rename the"
                + " table, for example to " + prefix + "_" + table
                + ", or put it into a named database (corrosion.database.name). To share the table, declare it with the"
                + " key and the columns that it has. If both are releases of one application, give them the same"
                + " spring.application.name";
    }

    private static String describeLeftover(TableDeclaration own, TableDeclaration other) {
        return name(own) + " no longer declares the table " + own.shape().name()
                + ", but its database still has writes to it, which would change another table of that name that "
                + name(other) + " has declared in this cluster. Start with an empty data directory. Or copy the rows"
                + " that you need while the node runs alone, and then start it once with"
                + " corrosion.schema.allow-destructive=true, which deletes the table";
    }

    private static String difference(TableShape shape, TableShape other) {
        String text = shape.describeKey().equals(other.describeKey())
                ? "the columns (" + String.join(", ", only(shape, other)) + ")"
                : "the key (" + shape.describeKey() + ")";
        return Texts.shortened(text, TableConflict.MAX_DESCRIBED);
    }

    private static String name(TableDeclaration declaration) {
        String application = TableOrigin.application(declaration);
        return application.isEmpty() ? "an agent or application without a name" : "application " + application;
    }

    private Optional<String> missingColumn(
            TableDeclaration own, List<TableDeclaration> others, Map<Long, String> running) {
        return addedRequirements(own, others, running)
                .flatMap(column -> lacking(own, column, others)
                        .filter(other -> running.containsKey(other.id()))
                        .map(other -> name(own) + " declares the column " + column + " of the table "
                                + own.shape().name() + " as NOT NULL without a default, but " + name(other)
                                + " runs at " + running.get(other.id())
                                + " and declares the table without that column. The rows that it inserts would be"
                                + " missing from the queries of this node. Give the column a default, or declare it"
                                + " without NOT NULL until every running release sets it"))
                .findFirst();
    }

    /** Returns the required columns that neither this node has required until now, nor a running member. */
    private Stream<String> addedRequirements(
            TableDeclaration own, List<TableDeclaration> others, Map<Long, String> running) {
        return schema.requiredColumns(own.shape().name()).stream()
                .filter(column -> requiring(own, column, previous).findAny().isEmpty())
                .filter(column -> requiring(own, column, others).noneMatch(one -> running.containsKey(one.id())));
    }

    private static Stream<TableDeclaration> requiring(
            TableDeclaration own, String column, Collection<TableDeclaration> all) {
        return all.stream().filter(one -> one.shape().hasRowsOf(own.shape())).filter(one -> one.shape()
                .column(column)
                .filter(it -> it.constraints().startsWith("NOT NULL")
                        && (it.defaultValue().isEmpty() || it.defaultValue().equalsIgnoreCase("NULL")))
                .isPresent());
    }

    /**
     * If this application has required the column before, the cluster has lived with the other applications that lack it, and a later
     * release that lacks it is being rolled back.
     */
    private static Stream<TableDeclaration> lacking(
            TableDeclaration own, String column, List<TableDeclaration> others) {
        List<TableDeclaration> before = requiring(own, column, others)
                .filter(one -> one.application().equals(own.application()))
                .toList();
        return others.stream()
                .filter(one -> one.shape().hasRowsOf(own.shape())
                        && one.shape().column(column).isEmpty())
                .filter(one -> before.stream()
                        .noneMatch(earlier ->
                                !one.application().equals(own.application()) || earlier.since() < one.since()));
    }
}
