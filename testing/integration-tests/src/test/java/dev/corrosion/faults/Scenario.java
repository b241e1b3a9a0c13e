package dev.corrosion.faults;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.build.FailingDisk;
import dev.corrosion.faults.Oracle.Check;
import dev.corrosion.test.network.InMemoryNetwork;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullUnmarked;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.test.system.CapturedOutput;

/**
 * Two callers, three providers, and an application without faults on which an operator writes the configuration. The steps follow from the seed
 * alone, never from what an application has answered.
 */
@NullUnmarked
final class Scenario implements AutoCloseable {

    private static final int OPERATOR_PORT = 10_000;
    private static final String NO_PEER = "Starting with the local copy of the configuration";
    private static final Statement ROWS = Statement.of("SELECT key, value FROM config ORDER BY key");

    private final SplittableRandom random;
    private final Path directory;
    private final CapturedOutput log;
    private final InMemoryNetwork network;
    private final Application operator;
    private final List<Application> applications;
    private final Oracle oracle;
    private final List<String> history = new ArrayList<>();

    /** Number of the last transaction that has set the price. */
    private int release;

    /** Null while the table has a mistake. */
    private String price;

    Scenario(long seed, Path directory, CapturedOutput log) {
        this.random = new SplittableRandom(seed);
        this.directory = directory;
        this.log = log;
        network = new InMemoryNetwork(seed);
        InMemoryNodes.NETWORKS.put(directory, network);
        operator = new Application("operator", OPERATOR_PORT, directory, network);
        applications = IntStream.rangeClosed(1, 5)
                .mapToObj(number -> new Application(
                        number <= 2 ? Application.CALLER : Application.PROVIDER,
                        OPERATOR_PORT + number,
                        directory,
                        network))
                .toList();
        oracle = new Oracle(applications);
    }

    void run(int steps) {
        operator.start("");
        setValidPrice();
        applications.subList(0, 4).forEach(this::start);
        oracle.awaitViews(price);
        for (int step = 0; step < steps; step++) {
            step();
            oracle.checkInvariants();
        }
        note("end of the faults");
        applications.forEach(Application::thaw);
        applications.stream().filter(application -> application.full).forEach(this::free);
        if (price == null) {
            setValidPrice();
        }
        // With a running provider, no caller keeps crashed ones as a last resort.
        applications.subList(0, 3).stream().filter(Application::isStopped).forEach(this::start);
        oracle.awaitViews(price);
        oracle.awaitTruth("r" + release);
        oracle.checkInvariants();
    }

    private void step() {
        switch (random.nextInt(16)) {
            case 0, 1 -> any(Application::hasNoFault, this::fill);
            case 2 -> any(application -> application.answers() && application.full, this::free);
            case 3 -> any(Application::answers, "stop", Application::stop);
            case 4 -> any(Application::answers, "crash", Application::crash);
            case 5, 6, 7 -> any(Application::isStopped, this::start);
            case 8 -> any(Application::answers, "freeze", Application::freeze);
            case 9 -> any(Application::isFrozen, "thaw", Application::thaw);
            case 10, 11, 12 -> changeConfiguration();
            case 13 -> any(Application::hasNoFault, this::failBriefly);
            default -> {
                note("wait for the views");
                oracle.awaitViews(price);
            }
        }
    }

    private void any(Predicate<Application> fitting, Consumer<Application> action) {
        List<Application> candidates = applications.stream().filter(fitting).toList();
        if (candidates.isEmpty()) {
            step();
        } else {
            action.accept(candidates.get(random.nextInt(candidates.size())));
        }
    }

    private void any(Predicate<Application> fitting, String name, Consumer<Application> action) {
        any(fitting, application -> {
            note(name + " " + application);
            action.accept(application);
        });
    }

    private void fill(Application application) {
        note("fill the disk of " + application);
        FailingDisk.fail(application.node());
        setUnrelated();
        oracle.eventually(Check.DOWN_WHILE_FULL, application, () -> assertThat(application.health())
                .isEqualTo("DOWN"));
        // A transaction that had begun before the fault may still commit. After this write, none is left.
        assertThatThrownBy(() -> application.node().write(set("refused", "x"))).isInstanceOf(CorrosionException.class);
        application.full = true;
    }

    private void free(Application application) {
        note("free the disk of " + application);
        application.full = false;
        FailingDisk.repair(application.node());
    }

    /** Begins and ends while the effects of other steps are under way, so that it hits whatever the node is writing. */
    private void failBriefly(Application application) {
        note("fail the writes of " + application + " during the next step");
        FailingDisk.fail(application.node());
        if (random.nextBoolean()) {
            changeConfiguration();
        } else {
            List<Application> others = applications.stream()
                    .filter(other -> other != application && other.answers())
                    .toList();
            if (!others.isEmpty()) {
                Application other = others.get(random.nextInt(others.size()));
                note("stop " + other);
                other.stop();
            }
        }
        FailingDisk.repair(application.node());
    }

    private void changeConfiguration() {
        switch (random.nextInt(price == null ? 2 : 5)) {
            case 1 -> setUnrelated();
            case 2 -> setInvalidPrice("2O");
            case 3 -> setInvalidPrice("1000");
            default -> setValidPrice();
        }
    }

    private void setValidPrice() {
        release++;
        price = "C" + release + " " + release + " n" + release;
        oracle.allow(price);
        setPrice(String.valueOf(release));
    }

    private void setInvalidPrice(String limit) {
        release++;
        price = null;
        setPrice(limit);
    }

    private void setPrice(String limit) {
        note("set release " + release + " with the limit " + limit);
        operator.node()
                .write(
                        set("price.currency", "C" + release),
                        set("price.limit", limit),
                        set("price.note", "n" + release),
                        set("corrosion.discovery.metadata.release", "r" + release));
    }

    private void setUnrelated() {
        note("set an unrelated key");
        operator.node().write(set("unrelated", "u" + history.size()));
    }

    private static Statement set(String key, String value) {
        return Statement.of("REPLACE INTO config (key, value) VALUES (?, ?)", key, value);
    }

    private void start(Application application) {
        if (price == null) {
            note("start " + application + " with the mistake");
            if (tryToStart(application)) { // from an older copy
                application.stop();
            }
            setValidPrice();
        }
        note("start " + application);
        // A start may catch up with any peer, so it need only have what all of them have.
        boolean peersAreCurrent = applications.stream().allMatch(peer -> peer.isStopped() || peer.hasNoFault());
        if (peersAreCurrent) {
            applications.stream()
                    .filter(Application::answers)
                    .forEach(peer -> oracle.eventually(Check.UP_AND_CURRENT, peer, () -> assertThat(
                                    peer.node().query(ROWS))
                            .isEqualTo(operator.node().query(ROWS))));
        }
        oracle.eventually(Check.STARTS, application, () -> {
            int before = log.getAll().length();
            boolean started = tryToStart(application);
            String found = started ? application.price("initialPrice").text() : "the mistake";
            oracle.require(
                    !peersAreCurrent || found.equals(price) || log.getAll().indexOf(NO_PEER, before) >= 0,
                    Check.STARTS_CURRENT,
                    application + " has started with " + found + " instead of " + price + ", and without a warning");
            assertThat(started).isTrue();
        });
    }

    /** Returns false if the application has refused its configuration. */
    private boolean tryToStart(Application application) {
        try {
            application.start(IntStream.rangeClosed(0, applications.size())
                    .mapToObj(number -> "127.0.0.1:" + (OPERATOR_PORT + number))
                    .collect(joining(",")));
        } catch (BeanCreationException e) {
            if (e.contains(BindException.class)) {
                return false;
            }
            throw e;
        }
        oracle.watch(application);
        return true;
    }

    private void note(String step) {
        history.add(step);
        System.out.println("Step " + history.size() + ": " + step);
    }

    String history() {
        return String.join("\n", history);
    }

    @Override
    public void close() {
        applications.forEach(Application::thaw);
        applications.forEach(Application::stop);
        operator.stop();
        InMemoryNodes.NETWORKS.remove(directory);
        network.close();
    }
}
