package dev.corrosion.spring.autoconfigure.databases;

import static dev.corrosion.spring.autoconfigure.databases.DatabaseApplications.ORDERS;
import static dev.corrosion.spring.autoconfigure.databases.DatabaseApplications.global;
import static dev.corrosion.spring.autoconfigure.databases.DatabaseApplications.own;
import static dev.corrosion.spring.autoconfigure.databases.DatabaseApplications.values;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import dev.corrosion.internal.NodeInternals;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;

@Tag("long")
@Needs(Capability.LOOPBACK_NETWORK)
class MovedAddressTests {

    @Test
    void namedDatabaseFollowsTheGlobalNode(@TempDir Path directory) throws UnknownHostException {
        try (DatabaseApplications cluster = new DatabaseApplications(directory)) {
            ConfigurableApplicationContext shop = cluster.start(
                    "shop-1",
                    ORDERS,
                    "corrosion.database.name=shop",
                    "corrosion.cluster.bootstrap=",
                    "corrosion.cluster.network=127.0.0.0/8",
                    "corrosion.security.secret=random-key:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=");
            InetAddress moved = InetAddress.getByName("127.0.0.9");

            NodeInternals.of(global(shop)).moveTo(moved);

            await().untilAsserted(() -> {
                assertThat(own(shop).status().address().getAddress()).isEqualTo(moved);
                assertThat(values(global(shop), "SELECT host FROM named_database_holders"))
                        .containsExactly("127.0.0.9");
            });
        }
    }
}
