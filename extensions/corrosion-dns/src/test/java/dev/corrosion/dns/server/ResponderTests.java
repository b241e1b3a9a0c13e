package dev.corrosion.dns.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.dns.Catalogue;
import dev.corrosion.dns.DnsClient;
import dev.corrosion.dns.message.Query;
import dev.corrosion.dns.message.QueryReader;
import dev.corrosion.dns.server.Responder.Limits;
import dev.corrosion.test.TestCluster;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Properties of all responses. */
@NullUnmarked
class ResponderTests {

    private static final int INSTANCES = 200;
    private static final int MESSAGES = 20_000;

    private static final List<String> TYPES = List.of("A", "AAAA", "SRV", "TXT", "ANY", "SOA", "PTR");
    private static final List<String> NAMES = List.of(
            "many.service.consul",
            "tag.many.service.consul",
            "_many._tag.consul",
            "node-0.node.consul",
            "consul",
            "1.0.0.10.in-addr.arpa",
            "unknown.service.consul",
            "example.com");

    private static final List<byte[]> QUERIES = TYPES.stream()
            .flatMap(type ->
                    NAMES.stream().flatMap(name -> Stream.of(0, 1232).map(bytes -> DnsClient.query(type, name, bytes))))
            .toList();

    private static TestCluster cluster;
    private static Catalogue catalogue;

    @BeforeAll
    static void start() {
        cluster = Catalogue.cluster(1);
        Catalogue.registerMany(cluster.node(0).corrosion(), INSTANCES);
        catalogue = new Catalogue(cluster.node(0).corrosion(), Catalogue.options());
    }

    @AfterAll
    static void stop() {
        catalogue.close();
        cluster.close();
    }

    private static byte[] respond(Responder responder, byte[] message, Limits limits) {
        Query query = QueryReader.read(Unpooled.wrappedBuffer(message));
        if (query == null) {
            return new byte[0];
        }
        ByteBuf out = Unpooled.buffer();
        assertThat(responder.respond(query, limits, out)).isTrue();
        return ByteBufUtil.getBytes(out);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void survivesRandomMessages(long seed) {
        Random random = new Random(seed);
        Responder responder =
                new Responder(catalogue.follower::zone, () -> true, () -> true, random, new ResponseCounts());
        for (int i = 0; i < MESSAGES; i++) {
            byte[] message = message(random);
            int bytes = 512 + random.nextInt(721);
            byte[] response = respond(responder, message, new Limits(bytes, 3, true, false));
            assertThat(response.length).isLessThanOrEqualTo(bytes);
            if (response.length > 0) {
                assertThat(response).startsWith(message[0], message[1]);
                assertThat(response[2] & 0x80).as("is a response").isNotZero();
            }
        }
    }

    /** Returns random bytes, or a query with some random bytes. */
    private static byte[] message(Random random) {
        if (random.nextInt(4) == 0) {
            byte[] bytes = new byte[random.nextInt(100)];
            random.nextBytes(bytes);
            return bytes;
        }
        byte[] query = QUERIES.get(random.nextInt(QUERIES.size())).clone();
        for (int i = random.nextInt(4); i > 0; i--) {
            query[random.nextInt(query.length)] = (byte) random.nextInt();
        }
        return Arrays.copyOf(query, query.length - (random.nextInt(4) == 0 ? random.nextInt(query.length) : 0));
    }

    /** Another implementation understands every response, which has each record once. */
    @Test
    void responsesAreWellFormedAndFit() {
        Responder responder =
                new Responder(catalogue.follower::zone, () -> true, () -> true, new Random(1), new ResponseCounts());
        for (String type : TYPES) {
            for (String name : NAMES) {
                for (int bytes : new int[] {512, 700, 1232, 65_535}) {
                    byte[] response = respond(
                            responder,
                            DnsClient.query(type, name, bytes == 512 ? 0 : bytes),
                            new Limits(bytes, Integer.MAX_VALUE, bytes < 65_535, false));
                    assertThat(response.length).isLessThanOrEqualTo(bytes);
                    DnsClient.Result result = DnsClient.decode(response);
                    assertThat(result.answers()).doesNotHaveDuplicates();
                    assertThat(result.truncated())
                            .isEqualTo(bytes < 65_535
                                    && name.contains("many")
                                    && List.of("A", "SRV", "TXT", "ANY").contains(type));
                }
            }
        }
    }

    @Test
    void choosesAnswersAtRandom() {
        Responder responder =
                new Responder(catalogue.follower::zone, () -> true, () -> true, new Random(1), new ResponseCounts());
        byte[] query = DnsClient.query("A", "many.service.consul", 0);
        Set<String> seen = new HashSet<>();
        List<Integer> firstWins = new ArrayList<>();
        for (int i = 0; i < INSTANCES * 3; i++) {
            DnsClient.Result result = DnsClient.decode(respond(responder, query, new Limits(512, 3, true, false)));
            assertThat(result.answers()).hasSize(3);
            assertThat(result.truncated()).isFalse();
            seen.addAll(result.answers());
            firstWins.add(result.answers().get(0).endsWith(" 10.0.0.1") ? 1 : 0);
        }
        assertThat(seen).hasSize(INSTANCES);
        assertThat(firstWins.stream().mapToInt(Integer::intValue).sum()).isBetween(1, 12);
    }
}
