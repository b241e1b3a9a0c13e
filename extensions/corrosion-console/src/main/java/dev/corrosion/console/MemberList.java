package dev.corrosion.console;

import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.Member;
import dev.corrosion.NodeActivity;
import dev.corrosion.NodeStatus;
import dev.corrosion.http.ApiExtension.Call;
import dev.corrosion.internal.AddressText;
import dev.corrosion.internal.MemberQuery;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** {@code members}: all nodes of the cluster including this one, those that do not answer first. */
record MemberList(Corrosion corrosion, Supplier<NodeStatus> source) {

    private static final double MILLIS = 1e6;

    private static final List<Member.State> ORDER =
            List.of(Member.State.DOWN, Member.State.SUSPECT, Member.State.ALIVE, Member.State.LEFT);

    /** Parameters: {@code from} a position, {@code id} of a single member, {@code text}. */
    Fields answer(Call call) {
        NodeStatus status = source.get();
        Set<ActorId> unwritable = MemberQuery.unwritable(corrosion);
        String id = Page.text(call, "id");
        List<Member> members = Stream.concat(Stream.of(self(status)), status.members().stream())
                .filter(member -> id.isEmpty() || member.id().toString().equals(id))
                .filter(member -> Page.matches(
                        call,
                        member.name(),
                        member.region(),
                        member.software(),
                        AddressText.numeric(member.address()),
                        state(member),
                        unwritable.contains(member.id()) ? "cannot write" : null))
                .sorted(Comparator.comparing((Member member) -> ORDER.indexOf(member.state()))
                        .thenComparing(member -> !unwritable.contains(member.id()))
                        .thenComparing(Member::name)
                        .thenComparing(Member::id))
                .toList();
        return Page.of(members, call, member -> view(member, !unwritable.contains(member.id()), status));
    }

    private Member self(NodeStatus status) {
        // The status lacks the region of this node. This query is answered from memory, even if the disk fails.
        String region = MemberQuery.DETAILS.read(corrosion).stream()
                .filter(row -> status.actorId().toString().equals(row.get("id")))
                .map(row -> Objects.toString(row.get("region"), ""))
                .findAny()
                .orElse("");
        return new Member(
                status.actorId(),
                status.name(),
                region,
                status.address(),
                Member.State.ALIVE,
                0,
                status.startedAt(),
                status.software());
    }

    private static String state(Member member) {
        return member.state().name().toLowerCase(Locale.ROOT);
    }

    private static Fields view(Member member, boolean writable, NodeStatus status) {
        NodeActivity.Link link = status.activity().links().get(member.id());
        // The link of a member that does not answer keeps its last measurement.
        Duration roundTrip = link == null || member.state() != Member.State.ALIVE
                ? null
                : link.roundTrip().orElse(null);
        NodeStatus.Versions versions = status.versions().get(member.id());
        return new Fields()
                .with("id", member.id().toString())
                .with("name", member.name())
                .with("self", member.id().equals(status.actorId()))
                .with("region", member.region())
                .with("address", AddressText.numeric(member.address()))
                .with("state", state(member))
                .with("writable", writable)
                .with("software", member.software())
                .with("startedAt", member.startedAt().toString())
                .with("roundTripMillis", roundTrip == null ? null : roundTrip.toNanos() / MILLIS)
                .with("missing", versions == null ? 0 : versions.missing());
    }
}
