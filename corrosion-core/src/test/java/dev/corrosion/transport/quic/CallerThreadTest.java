package dev.corrosion.transport.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import io.netty.util.internal.InternalThreadLocalMap;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CallerThreadTest {

    /** On a thread of a servlet container, it would keep the classes of a WAR after its end. */
    @Test
    void nodeLeavesNoThreadLocalOfNetty(@TempDir Path directory) throws Exception {
        FutureTask<InternalThreadLocalMap> left = new FutureTask<>(() -> {
            Corrosion.open(CorrosionOptions.builder()
                            .database(directory.resolve("node.db"))
                            .port(0)
                            .build())
                    .close();
            return InternalThreadLocalMap.getIfSet();
        });
        new Thread(left).start();

        assertThat(left.get()).isNull();
    }
}
