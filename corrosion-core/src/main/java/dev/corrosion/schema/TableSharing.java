package dev.corrosion.schema;

import static dev.corrosion.schema.TableOrigin.nameOf;

import dev.corrosion.internal.Texts;
import dev.corrosion.protocol.TableDeclaration;
import dev.corrosion.protocol.TableShape;
import dev.corrosion.sql.SqlNames;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Decides whether an application may bring a table whose name others have declared. Each method takes the declarations of that name,
 * oldest first.
 */
public final class TableSharing {

    private static final String COMMENT = "-- @corrosion " + TableAnnotations.SHARED;

    private TableSharing() {}

    /** Returns the declaration of another application whose rows this one must not reach. */
    static Optional<TableDeclaration> foreignTable(
            TableDeclaration own, List<TableDeclaration> all, Admission.Members members) {
        return all.stream().anyMatch(one -> one.application().equals(own.application()))
                ? Optional.empty()
                : otherTable(own.shape(), all, members).or(() -> unagreed(own, all));
    }

    static Optional<String> objection(TableDeclaration own, List<TableDeclaration> all, Admission.Members members) {
        return foreignTable(own, all, members).map(other -> {
            TableShape shape = own.shape();
            String prefix =
                    own.application().isEmpty() ? "my" : own.application().replaceAll("\\W", "_");
            boolean differs = otherTable(shape, all, members).isPresent();
            return nameOf(own) + " declares the table " + shape.name()
                    + (differs
                            ? " with " + difference(shape, other.shape()) + ", but " + nameOf(other)
                                    + " has declared it in this cluster with " + difference(other.shape(), shape)
                            : ", which " + nameOf(other) + " has declared in this cluster")
                    + ". Table names are cluster-wide, so each could change and delete the rows of the other. Rename the"
                    + " table, for example to " + prefix + "_" + shape.name()
                    + ", or put it into a named database (corrosion.database.name). To share the table, "
                    + (differs
                            ? "declare it with the key and the columns that it has, and"
                            : "or if the application has a new name,")
                    + " add the line '" + COMMENT + "' between the parentheses of its CREATE TABLE statement"
                    + (differs
                            ? ". If both are releases of one application, give them the same spring.application.name"
                            : "");
        });
    }

    /** Returns a declaration with another key, or one where each side has a column that the other lacks. */
    private static Optional<TableDeclaration> otherTable(
            TableShape shape, List<TableDeclaration> all, Admission.Members members) {
        return all.stream().anyMatch(one -> new TableChange(shape, one.shape()).onlyAdds())
                ? Optional.empty()
                : members.inUse(all)
                        .filter(one -> !new TableChange(one.shape(), shape).onlyAdds())
                        .findFirst();
    }

    private static String difference(TableShape shape, TableShape other) {
        List<String> columns = new TableChange(other, shape)
                .added().stream().map(TableShape.Column::name).toList();
        String text = shape.describeKey().equals(other.describeKey())
                ? "the columns (" + String.join(", ", columns) + ")"
                : "the key (" + shape.describeKey() + ")";
        return Texts.shortened(text, TableConflict.MAX_DESCRIBED);
    }

    /** Returns a declaration of another application that has not agreed to share the table. The first application agrees for all. */
    private static Optional<TableDeclaration> unagreed(TableDeclaration own, List<TableDeclaration> all) {
        List<TableDeclaration> named =
                all.stream().filter(TableSharing::isNamed).toList();
        Set<String> agreeing = named.stream()
                .filter(TableDeclaration::shared)
                .map(TableDeclaration::application)
                .collect(Collectors.toSet());
        if (!isNamed(own)
                || own.shared()
                || named.isEmpty()
                || agreeing.contains(own.application())
                || agreeing.contains(named.get(0).application())) {
            return Optional.empty();
        }
        return named.stream()
                .filter(one -> !one.application().equals(own.application()) && !agreeing.contains(one.application()))
                .findFirst();
    }

    private static boolean isNamed(TableDeclaration declaration) {
        return !declaration.application().isEmpty() && ProposedSchema.isOfApplication(declaration);
    }

    /** Returns a warning for each table of this node that the cluster already shares in that way, by the name of the table. */
    public static Map<String, String> warnings(ClusterTables cluster) {
        Map<String, List<TableDeclaration>> byName = cluster.byName();
        return cluster.ownDeclarations().stream()
                .flatMap(own -> unagreed(
                        own, byName.getOrDefault(SqlNames.lower(own.shape().name()), List.of()))
                        .map(other -> Map.entry(own.shape().name(), warning(own, other)))
                        .stream())
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, (a, b) -> a, TreeMap::new));
    }

    private static String warning(TableDeclaration own, TableDeclaration other) {
        return Texts.oneLine("Applications " + own.application() + " and " + other.application()
                + " share the rows of the table " + own.shape().name() + ". If they should, add the line '" + COMMENT
                + "' to its CREATE TABLE statement, without which one of them would not start in a new cluster."
                + " Otherwise give one of them a table with another name");
    }
}
