package dev.corrosion.discovery.catalog;

import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.internal.MemberQuery;
import dev.corrosion.internal.ModuleSql;
import dev.corrosion.sql.ModuleQuery;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * The members with their machines: the columns of {@link MemberQuery#DETAILS} and those of {@code machines}. They are joined here and
 * not in SQL, so that the members come from the memory of the node.
 */
public final class NodeRows {

    static final Statement MACHINES =
            ModuleQuery.of("SELECT node_id, name, host, region, zone, version, metadata, updated_at FROM machines");

    private static final List<String> COLUMNS = Stream.concat(
                    MemberQuery.COLUMNS.stream(),
                    Stream.of("id", "name", "host", "region", "zone", "version", "metadata", "changed")
                            .map("node_"::concat))
            .toList();

    private NodeRows() {}

    /** Blocks while SQLite runs the query. */
    public static List<Row> read(Corrosion corrosion) {
        return join(MemberQuery.DETAILS.read(corrosion), ModuleSql.query(corrosion, MACHINES));
    }

    /** Emits the rows now and after every change. */
    public static Flux<List<Row>> live(Corrosion corrosion) {
        return Flux.combineLatest(
                        MemberQuery.DETAILS.live(corrosion), ModuleSql.live(corrosion, MACHINES), NodeRows::join)
                .distinctUntilChanged()
                .onBackpressureLatest();
    }

    static List<Row> join(List<Row> members, List<Row> machines) {
        Map<String, Row> byId = new HashMap<>();
        machines.forEach(machine -> byId.put(Columns.text(machine, "node_id"), machine));
        return members.stream()
                .map(member -> join(member, byId.get(Columns.text(member, "id"))))
                .toList();
    }

    private static Row join(Row member, @Nullable Row machine) {
        Stream<@Nullable Object> ofNode = Stream.of(
                member.get("id"),
                orIfEmpty(get(machine, "name"), orIfEmpty(member.get("name"), member.get("id"))),
                orIfEmpty(get(machine, "host"), member.get("host")),
                machine == null ? member.get("region") : machine.get("region"),
                get(machine, "zone"),
                get(machine, "version"),
                get(machine, "metadata"),
                get(machine, "updated_at"));
        return Row.of(COLUMNS, Stream.concat(member.values().stream(), ofNode).toArray());
    }

    private static @Nullable Object get(@Nullable Row machine, String column) {
        return machine == null ? null : machine.get(column);
    }

    private static @Nullable Object orIfEmpty(@Nullable Object value, @Nullable Object other) {
        return value == null || value.equals("") ? other : value;
    }
}
