package dev.corrosion.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

class TransactionHookTest {

    @Test
    void isInstalledOnceWhileAnyNodeHasADataSource() {
        Mono<Object> probe = Mono.<Object>just("").hide();
        TransactionHook.define(chain -> Mono.from(chain).map(text -> text + "hook"));
        assertThat(probe.block()).isEqualTo("");

        TransactionHook.acquire("a");
        TransactionHook.acquire("b");
        TransactionHook.release("a");
        Object whileOpen = probe.block();
        TransactionHook.release("b");

        assertThat(whileOpen).isEqualTo("hook");
        assertThat(probe.block()).isEqualTo("");
    }
}
