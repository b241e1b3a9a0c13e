package dev.corrosion.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** No test starts the sending thread, so only callers write. */
class OutboxTest {

    private final ByteArrayOutputStream socket = new ByteArrayOutputStream();
    private final Outbox outbox = new Outbox(socket, () -> {});

    @Test
    void callersWriteAsLongAsTheAgentAnswers() {
        for (int id = 1; id <= 100; id++) {
            byte[] call = new byte[500];
            outbox.addCall(id, call);
            assertThat(outbox.withdraw(call)).isFalse();
            outbox.answered(id);
        }
        assertThat(socket.size()).isEqualTo(100 * 500);
    }

    @Test
    void callersDoNotFillTheSocketOfAnAgentThatDoesNotRead() {
        for (int id = 1; id <= 100; id++) {
            outbox.addCall(id, new byte[500]);
            outbox.answered(1); // further results of a subscription
        }
        assertThat(socket.size()).isLessThan(4096);
    }

    @Test
    void smallMessageDoesNotOvertakeOneThatWaits() {
        outbox.addCall(1, new byte[1]);
        outbox.add(new byte[100_000]);
        outbox.answered(1);
        outbox.addCall(2, new byte[1]);
        assertThat(socket.size()).isOne();
    }

    @Test
    void failedWriteEndsTheConnection() {
        AtomicBoolean ended = new AtomicBoolean();
        OutputStream broken = new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                throw new IOException("broken pipe");
            }
        };
        new Outbox(broken, () -> ended.set(true)).addCall(1, new byte[1]);
        assertThat(ended).isTrue();
    }
}
