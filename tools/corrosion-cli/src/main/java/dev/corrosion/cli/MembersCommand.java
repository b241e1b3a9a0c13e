package dev.corrosion.cli;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.cli.support.ListCommand;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.internal.AddressText;
import dev.corrosion.internal.MemberQuery;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import picocli.CommandLine.Command;

/** {@code corrosion members}. */
@Command(name = "members", description = "Lists the nodes of the cluster as the agent's node sees them.")
final class MembersCommand extends ListCommand {

    MembersCommand() {
        super("name", "state", "address", "region", "software", "running", "round_trip", "id", "problem");
        agent.forDiagnostics();
    }

    @Override
    protected List<Row> rows(CorrosionClient client) {
        NodeStatus status = client.status();
        Set<ActorId> unwritable = MemberQuery.unwritable(client);
        List<Row> rows = new ArrayList<>();
        rows.add(Row.of(
                columns,
                status.name(),
                "alive (this node)",
                AddressText.of(status.address()),
                "",
                status.software(),
                Durations.since(status.startedAt()),
                "",
                status.actorId().toString(),
                problem(status.actorId(), unwritable)));
        status.members().stream()
                .sorted(Comparator.comparing(Member::state).thenComparing(Member::name))
                .forEach(member -> rows.add(row(status, member, unwritable)));
        return rows;
    }

    private Row row(NodeStatus status, Member member, Set<ActorId> unwritable) {
        var link = status.activity().links().get(member.id());
        String roundTrip =
                link == null ? "" : link.roundTrip().map(Durations::text).orElse("");
        return Row.of(
                columns,
                member.name(),
                member.state().name().toLowerCase(Locale.ROOT),
                AddressText.of(member.address()),
                member.region(),
                Objects.requireNonNullElse(member.software(), ""),
                member.isPresent() ? Durations.since(member.startedAt()) : "",
                roundTrip,
                member.id().toString(),
                problem(member.id(), unwritable));
    }

    private static String problem(ActorId id, Set<ActorId> unwritable) {
        return unwritable.contains(id) ? "cannot write" : "";
    }
}
