package dev.corrosion.simulation.simulator;

import dev.corrosion.SyncState;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Machines behind two DNS names, of which one lists all pods and one the ready pods. DNS caches each answer, also an empty one. */
public final class Pods implements AutoCloseable {

    static final Duration CACHE_TIME = Duration.ofSeconds(30);

    private record Answer(List<InetSocketAddress> addresses, long expires) {}

    public final Crowd crowd;
    public final World world;
    public boolean dnsWorks = true;

    private final Set<Machine> listed = new LinkedHashSet<>();
    private final Map<String, Answer> cache = new HashMap<>();

    public Pods(Path directory) {
        crowd = new Crowd(directory, 0, 1);
        world = crowd.world;
        world.names = this::resolve;
    }

    private List<InetSocketAddress> resolve(String name, int port) throws UnknownHostException {
        cache.values().removeIf(answer -> answer.expires() <= world.time.now());
        List<InetSocketAddress> addresses =
                cache.computeIfAbsent(name, this::answer).addresses();
        if (!dnsWorks || addresses.isEmpty()) {
            throw new UnknownHostException(name);
        }
        return addresses;
    }

    private Answer answer(String name) {
        return new Answer(
                listed.stream()
                        .filter(pod -> name.equals("all") || (name.equals("ready") && isReady(pod)))
                        .map(pod -> pod.address)
                        .toList(),
                world.time.now() + CACHE_TIME.toNanos());
    }

    /** Lists a pod with an empty disk, whose node does not run yet. */
    public Machine create(String clusterId) {
        Machine pod = crowd.add();
        pod.clusterId = clusterId;
        pod.seeds = List.of("all");
        pod.readyNodes = "ready";
        pod.waitForSync = Duration.ofSeconds(30);
        listed.add(pod);
        return pod;
    }

    /** Lists a pod at a new address, with the volume of a deleted one. */
    public Machine recreate(Machine deleted) throws IOException {
        Machine pod = create(deleted.clusterId);
        Files.move(
                deleted.file().resolveSibling(""), pod.file().resolveSibling(""), StandardCopyOption.REPLACE_EXISTING);
        return pod;
    }

    /** Starts pods, writes a note, and waits until DNS lists them as ready. */
    public List<Machine> deploy(int count, String clusterId) {
        List<Machine> pods =
                Stream.generate(() -> create(clusterId)).limit(count).toList();
        pods.forEach(Machine::start);
        crowd.await("are ready", pods, Pods::isReady, Duration.ofSeconds(40));
        crowd.insert(pods.get(0));
        world.run(CACHE_TIME.multipliedBy(4));
        return pods;
    }

    public void delete(Machine... pods) {
        Stream.of(pods).forEach(Machine::leave);
        crowd.await("have stopped", List.of(pods), pod -> pod.running() == null, Duration.ofSeconds(10));
        Stream.of(pods).forEach(listed::remove);
    }

    /** Lets DNS cache both names now, as a starting pod does. */
    public void fillCache() {
        Stream.of("all", "ready").forEach(name -> cache.put(name, answer(name)));
    }

    public void clearCache() {
        cache.clear();
    }

    public static SyncState state(Machine pod) {
        return pod.process().node().syncState();
    }

    public static boolean isReady(Machine pod) {
        return pod.running() != null && state(pod).isReady();
    }

    @Override
    public void close() {
        crowd.close();
    }
}
