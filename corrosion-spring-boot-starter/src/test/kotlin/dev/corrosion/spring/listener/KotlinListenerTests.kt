package dev.corrosion.spring.listener

import dev.corrosion.spring.Change
import dev.corrosion.spring.listener.Applications.ONE_ROW
import java.nio.file.Path
import java.util.concurrent.CopyOnWriteArrayList
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.CoroutineStart
import kotlinx.coroutines.SupervisorJob
import kotlinx.coroutines.async
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.delay
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.withTimeout
import org.assertj.core.api.Assertions.assertThat
import org.awaitility.Awaitility.await
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.io.TempDir
import org.springframework.scheduling.annotation.Async

/** Tests listeners that are written in Kotlin. */
class KotlinListenerTests {

    @JvmInline value class Label(val text: String)

    class Calls {
        val all = CopyOnWriteArrayList<String>()

        fun isFirst(name: String) = (name !in all).also { all += name }

        fun failOnce(name: String) = check(!isFirst(name))
    }

    class Final(private val calls: Calls) {
        private val scope = CoroutineScope(SupervisorJob())

        @CorrosionListener(ONE_ROW)
        suspend fun suspending(change: Change<String>) {
            delay(1)
            calls.failOnce("suspend-${change.value()}")
        }

        @CorrosionListener(
            ONE_ROW,
            name = "shared",
            key = ["id"],
            delivery = Delivery.ONE_INSTANCE,
            startFrom = StartFrom.EXISTING_ROWS,
        )
        suspend fun shared(change: Change<String>, context: DeliveryContext, label: Label = Label("shared")) {
            calls.all += label.text
            check(context.attempt() > 1)
        }

        @CorrosionListener(ONE_ROW)
        private suspend fun timeout(rows: List<String>) {
            if (calls.isFirst("timeout")) withTimeout(1) { awaitCancellation() }
        }

        @CorrosionListener(ONE_ROW)
        fun flowing(rows: List<String>) = flow {
            emit(null)
            calls.failOnce("flow")
        }

        @CorrosionListener(ONE_ROW)
        suspend fun suspendingFlow(rows: List<String>) = flow { emit(calls.failOnce("suspend-flow")) }

        @CorrosionListener(ONE_ROW)
        fun deferred(rows: List<String>) = scope.async(start = CoroutineStart.LAZY) { calls.failOnce("deferred") }

        @CorrosionListener(ONE_ROW)
        suspend fun suspendingDeferred(rows: List<String>) = scope.async { calls.failOnce("suspend-deferred") }

        @CorrosionListener(ONE_ROW)
        internal fun values(rows: List<Label>, label: Label = Label("value")) =
            calls.failOnce("${label.text}-${rows[0].text}")

        @JvmOverloads
        @CorrosionListener(ONE_ROW, name = "overloads")
        fun overloads(change: Change<String>, number: Int = 7) = calls.failOnce("default-$number")
    }

    open class Proxied(private val calls: Calls) {
        @Async("mail")
        @CorrosionListener(ONE_ROW)
        open fun background(rows: List<String>, prefix: String = "async") =
            calls.failOnce("$prefix-${Thread.currentThread().name}")

        @CorrosionListener(ONE_ROW)
        open suspend fun suspending(rows: List<String>) {
            delay(1)
            calls.failOnce("proxied")
        }

        @Async("mail")
        @CorrosionListener(ONE_ROW)
        open suspend fun both(rows: List<String>) {
            delay(1)
            calls.failOnce("async-suspend")
        }

        @CorrosionListener(ONE_ROW) fun notOpen(rows: List<String>) = calls.failOnce("not-open")
    }

    @Test
    fun eachShapeIsAwaitedAndRetried(@TempDir directory: Path) {
        val shapes =
            listOf(
                "suspend-paid",
                "shared",
                "timeout",
                "flow",
                "suspend-flow",
                "deferred",
                "suspend-deferred",
                "value-paid",
                "default-7",
                "async-mail",
                "proxied",
                "async-suspend",
                "not-open",
            )
        Applications.`in`(
                directory,
                AwaitedListenerTests.Advice::class.java,
                Calls::class.java,
                Final::class.java,
                Proxied::class.java,
            )
            .run { context ->
                val calls = context.getBean(Calls::class.java).all
                await().untilAsserted { assertThat(calls).containsExactlyInAnyOrderElementsOf(shapes + shapes) }
            }
    }

    class WithoutDefault {
        @CorrosionListener(ONE_ROW) suspend fun on(rows: List<String>, other: Int) {}
    }

    @Test
    fun furtherParameterNeedsADefault(@TempDir directory: Path) {
        Applications.`in`(directory, WithoutDefault::class.java).run { context ->
            assertThat(context.startupFailure).hasStackTraceContaining("exactly one parameter")
        }
    }
}
