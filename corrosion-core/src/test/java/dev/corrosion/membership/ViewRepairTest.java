package dev.corrosion.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Member;
import dev.corrosion.membership.SwimWorld.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A view that lacks a member is repaired long before the periodic comparison. */
class ViewRepairTest {

    private static final Duration SOON = Duration.ofSeconds(5);
    private static final Duration STEP = Duration.ofMillis(250);

    @Test
    void nodeThatGetsNoRumorLearnsOfNewMember() {
        assertNodeWithoutRumorsLearnsOfNewMember(world -> world.run(Duration.ofMillis(2500)));
    }

    @Test
    void repeatsComparisonThatIsLost() {
        assertNodeWithoutRumorsLearnsOfNewMember(world -> {
            world.run(Duration.ofSeconds(1));
            world.loseViews(1);
            world.run(Duration.ofSeconds(2));
            world.loseViews(0);
            world.run(Duration.ofSeconds(2));
        });
    }

    private static void assertNodeWithoutRumorsLearnsOfNewMember(Consumer<SwimWorld> afterJoin) {
        for (int seed = 1; seed <= 10; seed++) {
            SwimWorld world = new SwimWorld(seed);
            List<Node> nodes = world.cluster(40);
            world.run(Duration.ofSeconds(10));
            Node deaf = nodes.get(7);
            world.dropRumorsTo(deaf);

            Node joined = world.start(nodes.get(0));
            afterJoin.accept(world);

            assertThat(deaf.viewOf(joined)).as("seed %d", seed).isEqualTo(Member.State.ALIVE);
        }
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void allViewsAreWholeSoonAfterMostAtStartAndAfterOutage(int seed) {
        SwimWorld world = new SwimWorld(seed);
        world.lose(0.05);
        world.loseViews(0.1);
        List<Node> nodes = new ArrayList<>(List.of(world.start()));
        while (nodes.size() < Integer.getInteger("crowd.size", 200)) {
            nodes.add(world.start(nodes.get(0)));
            world.run(Duration.ofMillis(20));
        }
        assertThat(tail("start", world, nodes)).isLessThanOrEqualTo(SOON);

        Set<Node> far = nodes.stream().skip(2L * nodes.size() / 3).collect(Collectors.toSet());
        world.cut((from, to) -> far.contains(from) != far.contains(to));
        world.run(Duration.ofSeconds(30));
        world.heal();
        assertThat(tail("outage", world, nodes)).isLessThanOrEqualTo(SOON);
    }

    /** Returns the time from when 99.9 % of the pairs see each other alive until all do. */
    private static Duration tail(String name, SwimWorld world, List<Node> nodes) {
        long pairs = (long) nodes.size() * (nodes.size() - 1);
        Duration most = runUntilAlive(pairs - pairs / 1000, world, nodes);
        Duration rest = runUntilAlive(pairs, world, nodes);
        System.out.println(name + ": 99.9 % after " + most + ", and all " + rest + " later");
        return rest;
    }

    private static Duration runUntilAlive(long pairs, SwimWorld world, List<Node> nodes) {
        Duration elapsed = Duration.ZERO;
        while (countAlive(nodes) < pairs) {
            assertThat(elapsed).isLessThan(Duration.ofMinutes(5));
            world.run(STEP);
            elapsed = elapsed.plus(STEP);
        }
        return elapsed;
    }

    private static long countAlive(List<Node> nodes) {
        return nodes.stream()
                .flatMap(node -> node.swim.members().stream())
                .filter(member -> member.state() == Member.State.ALIVE)
                .count();
    }
}
