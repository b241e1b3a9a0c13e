package dev.corrosion.schema;

import dev.corrosion.crdt.ForeignKey;
import dev.corrosion.internal.Texts;
import dev.corrosion.protocol.TableDeclaration;
import dev.corrosion.protocol.TableShape;
import dev.corrosion.sql.SqlNames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Decides whether a cluster may take a schema. {@link TableAdmission} has the rules for each table. Immutable. */
public final class Admission {

    private static final int MAX_OBJECTIONS = 10;

    /**
     * What members have answered.
     *
     * @param running the ids of the declarations that running members have, each with the address of such a member
     * @param stopped for each application and table, the id of the declaration that a member has last seen stop
     * @param emptyTables the tables that are known to have no rows
     */
    public record Members(Map<Long, String> running, Set<Long> stopped, Set<String> emptyTables) {

        public static final Members UNKNOWN = new Members(Map.of(), Set.of(), Set.of());

        /** Returns the declarations that run, and the latest of each application. */
        Stream<TableDeclaration> inUse(List<TableDeclaration> oldestFirst) {
            Map<String, TableDeclaration> latest = new HashMap<>();
            oldestFirst.forEach(one -> latest.put(one.application(), one));
            return oldestFirst.stream().filter(one -> running.containsKey(one.id()) || latest.containsValue(one));
        }
    }

    private final ProposedSchema schema;
    private final ClusterTables admitted;
    private final List<TableDeclaration> news;
    private final List<TableDeclaration> leftovers;
    private final DoubtfulConstraints doubtful;
    private final boolean allowDestructive;

    /**
     * @param admitted the declarations of which this node knows that the cluster has admitted them
     * @param leftovers see {@link ProposedSchema#leftovers}
     * @param doubtful see {@link ProposedSchema#doubtfulConstraints}
     */
    public Admission(
            ProposedSchema schema,
            ClusterTables admitted,
            List<TableDeclaration> leftovers,
            DoubtfulConstraints doubtful,
            boolean allowDestructive) {
        this.schema = schema;
        this.admitted = admitted;
        this.leftovers = List.copyOf(leftovers);
        this.doubtful = doubtful;
        this.allowDestructive = allowDestructive;
        this.news = schema.ofApplication().stream()
                .filter(one -> admitted.find(one.id()).isEmpty())
                .toList();
    }

    /** Returns what is left to a running node, which would judge the foreign keys before it has heard of their parents. */
    public Admission later(ClusterTables known) {
        return new Admission(schema, known, leftovers, DoubtfulConstraints.NONE, allowDestructive);
    }

    public boolean needsDecision() {
        return !news.isEmpty() || !leftovers.isEmpty() || !doubtful.isEmpty();
    }

    public boolean hasLeftovers() {
        return !leftovers.isEmpty();
    }

    /** Returns the declarations that the cluster is not known to have admitted. */
    public List<TableDeclaration> news() {
        return news;
    }

    /** Returns the tables of these declarations. */
    public List<String> tables() {
        return news.stream().map(one -> one.shape().name()).toList();
    }

    /** Returns whether the schema is admitted, whichever releases the members run, and whatever rows they have. */
    public boolean isCertain(ClusterTables cluster) {
        Map<String, List<TableDeclaration>> byName = cluster.byName();
        List<Long> previous = cluster.own();
        return objection(cluster, Members.UNKNOWN).isEmpty()
                && news.stream().allMatch(own -> namesakes(own, byName).stream()
                        .map(other -> new Members(Map.of(other.id(), ""), Set.of(), Set.of()))
                        .allMatch(members -> table(own, byName, previous, members)
                                .objections(allowDestructive)
                                .isEmpty()));
    }

    /** Returns why the schema is refused, with the remedies. */
    public Optional<String> objection(ClusterTables cluster, Members members) {
        Map<String, List<TableDeclaration>> byName = cluster.byName();
        List<Long> previous = cluster.own();
        Stream<String> ofNews = news.stream()
                .flatMap(own -> table(own, byName, previous, members).objections(allowDestructive).stream());
        Stream<String> ofLeftovers = leftovers.stream()
                .flatMap(own -> TableSharing.foreignTable(own, namesakes(own, byName), members)
                        .map(other -> describeLeftover(own, other))
                        .stream());
        Stream<String> ofKeys = doubtful.keys().stream().flatMap(key -> unenforceable(key, cluster, byName).stream());
        Stream<String> ofChecks = doubtful.checks().stream()
                .filter(check -> !isDeclaredBefore(check.table(), cluster))
                .map(InexactCheck::objection);
        return Stream.of(ofNews, ofLeftovers, ofKeys, ofChecks)
                .flatMap(objections -> objections)
                .limit(MAX_OBJECTIONS)
                .map(Texts::oneLine)
                .reduce((one, other) -> one + ". Also, " + other);
    }

    /** Describes what the schema changes against the declarations that the application has in the cluster. */
    public List<String> changes(ClusterTables cluster, Members members) {
        Map<String, List<TableDeclaration>> byName = cluster.byName();
        Stream<String> ofDeclared = schema.ofApplication().stream().flatMap(own -> {
            String name = own.shape().name();
            return table(own, byName, cluster.own(), members)
                    .baseline()
                    .map(baseline -> new TableChange(baseline.shape(), own.shape())
                            .describe(schema.declared.table(name).orElseThrow()))
                    .orElseGet(() -> Stream.of("declare the table " + name + " for the first time"));
        });
        Stream<String> ofRemoved = cluster.all().stream()
                .filter(one -> one.application().equals(schema.application) && ProposedSchema.isOfApplication(one))
                .filter(one -> members.running().containsKey(one.id()))
                .map(one -> one.shape().name())
                .filter(name -> schema.declared.table(name).isEmpty())
                .distinct()
                .map(name -> "no longer declare the table " + name);
        return Stream.concat(ofDeclared, ofRemoved).map(Texts::oneLine).toList();
    }

    private TableAdmission table(
            TableDeclaration own, Map<String, List<TableDeclaration>> byName, List<Long> previous, Members members) {
        return new TableAdmission(
                schema.declared.table(own.shape().name()).orElseThrow(),
                own,
                namesakes(own, byName),
                previous,
                members);
    }

    private static List<TableDeclaration> namesakes(TableDeclaration own, Map<String, List<TableDeclaration>> byName) {
        return byName.getOrDefault(SqlNames.lower(own.shape().name()), List.of());
    }

    private static String describeLeftover(TableDeclaration own, TableDeclaration other) {
        return TableOrigin.nameOf(own) + " no longer declares the table "
                + own.shape().name()
                + ", but its database still has writes to it, which would change another table of that name that "
                + TableOrigin.nameOf(other) + " has declared in this cluster. Copy the rows that you need while the"
                + " node runs alone. Then start it with an empty data directory or, if it has never had seed nodes,"
                + " once with corrosion.schema.allow-destructive=true, which deletes the table";
    }

    /** A declaration does not tell all its constraints, so one that the cluster knows from an earlier instance counts as unchanged. */
    private boolean isDeclaredBefore(String table, ClusterTables cluster) {
        return schema.ofApplication().stream()
                .filter(own -> SqlNames.same(own.shape().name(), table)
                        && !admitted.own().contains(own.id()))
                .anyMatch(own -> cluster.all().stream()
                        .anyMatch(one -> one.application().equals(own.application())
                                && one.shape().equals(own.shape())));
    }

    private Optional<String> unenforceable(
            ForeignKey key, ClusterTables cluster, Map<String, List<TableDeclaration>> byName) {
        boolean ownParent = schema.declared.table(key.parent()).isPresent();
        List<TableDeclaration> parents = byName.getOrDefault(SqlNames.lower(key.parent()), List.of());
        if (isDeclaredBefore(key.child(), cluster)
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
}
