package dev.corrosion.benchmarks.embedded;

import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.core.EntryAdapter;
import com.hazelcast.core.EntryEvent;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.replicatedmap.ReplicatedMap;
import dev.corrosion.benchmarks.support.Nodes;
import java.util.List;
import java.util.function.LongConsumer;

/** A {@link ReplicatedMap} of a member that uses only loopback. */
final class HazelcastMap implements SharedMap {

    private static final String LOOPBACK = "127.0.0.1";

    private final HazelcastInstance member;
    private final ReplicatedMap<String, String> map;

    /** @param words name of the cluster, and the first member if there is one */
    HazelcastMap(List<String> words) {
        Config config = new Config()
                .setClusterName(words.get(0))
                .setProperty("hazelcast.phone.home.enabled", "false")
                .setProperty("hazelcast.socket.bind.any", "false")
                .setProperty("hazelcast.logging.type", "slf4j");
        config.getNetworkConfig().setPort(0).getInterfaces().setEnabled(true).addInterface(LOOPBACK);
        JoinConfig join = config.getNetworkConfig().getJoin();
        join.getAutoDetectionConfig().setEnabled(false);
        join.getTcpIpConfig().setEnabled(true).setMembers(words.subList(1, words.size()));
        member = Hazelcast.newHazelcastInstance(config);
        map = member.getReplicatedMap("entries");
    }

    @Override
    public String address() {
        return LOOPBACK + ":"
                + member.getCluster().getLocalMember().getSocketAddress().getPort();
    }

    @Override
    public void awaitOthers(int count) throws InterruptedException {
        Nodes.await(() -> member.getCluster().getMembers().size() > count);
    }

    @Override
    public void put(String key, long time) {
        map.put(key, TEXT + time);
    }

    @Override
    public void listen(LongConsumer times) {
        map.addEntryListener(new EntryAdapter<>() {
            @Override
            public void onEntryEvent(EntryEvent<String, String> event) {
                times.accept(Long.parseLong(event.getValue().substring(TEXT.length())));
            }
        });
    }
}
