package dev.corrosion.console;

import dev.corrosion.Corrosion;
import dev.corrosion.NodeStatus;
import dev.corrosion.client.diagnosis.Diagnosis;
import dev.corrosion.http.ApiException;
import dev.corrosion.http.ApiExtension;
import dev.corrosion.http.ApiResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.boot.json.JsonWriter;

/**
 * Data of the page: {@code GET /api/<view>}, and {@code PUT /api/<operation>} for changes. Other sites' pages cannot send a PUT request.
 */
final class ConsoleData implements ApiExtension {

    private static final String ROOT = "/api/";
    private static final int OK = 200;

    /** Views and operations that do not depend on replicated rows. */
    private static final Set<String> OF_THE_NODE = Set.of("node", "members", "subscriptions", "rejoin");

    private final Map<String, Function<Call, Fields>> views;
    private final Map<String, Function<Call, Fields>> changes;

    /**
     * @param name name of this database
     * @param named names of the named databases of the process
     */
    ConsoleData(Corrosion corrosion, String name, List<String> named) {
        Database database = new Database(corrosion);
        Supplier<NodeStatus> status = new Recent<>(Duration.ofSeconds(1), corrosion::status);
        InstanceList instances = new InstanceList(database);
        ServiceList services = new ServiceList(database, status);
        Diagnosis diagnosis = Diagnosis.recent(corrosion, Duration.ofSeconds(3), Duration.ofSeconds(Database.SECONDS));
        NodeView node = new NodeView(status, corrosion::syncState, services, diagnosis);
        TableList tables = new TableList(corrosion, database);
        ListenerList listeners = new ListenerList(database, status);
        views = Map.ofEntries(
                Map.entry(
                        "node",
                        call -> named.isEmpty()
                                ? node.answer(call)
                                : node.answer(call).with("shownDatabase", name).with("namedDatabases", named)),
                Map.entry("members", new MemberList(corrosion, status)::answer),
                Map.entry("services", services::answer),
                Map.entry("instances", instances::answer),
                Map.entry("tables", tables::answer),
                Map.entry("rows", new RowList(database, status)::answer),
                Map.entry("subscriptions", new SubscriptionList(status)::answer),
                Map.entry("config", new ConfigList(database, status)::answer),
                Map.entry("listeners", listeners::listeners),
                Map.entry("runs", listeners::runs),
                Map.entry("failures", new FailureList(database, status)::answer));
        changes = Map.of(
                "write",
                new WriteExecution(database)::answer,
                "traffic",
                new TrafficChange(corrosion)::answer,
                "rejoin",
                call -> OperationView.of(corrosion.operations().rejoin()),
                "verify",
                call -> OperationView.of(corrosion.operations().verify(OperationView.member(call))));
    }

    @Override
    public List<String> roots() {
        return List.of(ROOT);
    }

    @Override
    public boolean needsData(String method, String path) {
        return !OF_THE_NODE.contains(path.substring(ROOT.length()));
    }

    @Override
    public ApiResponse answer(Call call) {
        String name = call.path().substring(ROOT.length());
        boolean changes = this.changes.containsKey(name);
        Function<Call, Fields> source = changes ? this.changes.get(name) : views.get(name);
        if (source == null) {
            throw ApiException.notFound("the console has no data at " + call.path());
        }
        String method = changes ? "PUT" : "GET";
        if (!call.method().equals(method)) {
            throw ApiException.methodNotAllowed(method);
        }
        call.permissions().requireRead("*");
        if (changes) {
            call.permissions().requireWrite("*");
        }
        return json(source.apply(call));
    }

    private static ApiResponse json(Fields answer) {
        return ApiResponse.json(OK, JsonWriter.standard().writeToString(answer));
    }
}
