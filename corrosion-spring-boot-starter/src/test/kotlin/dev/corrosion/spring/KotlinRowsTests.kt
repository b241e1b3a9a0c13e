package dev.corrosion.spring

import dev.corrosion.Corrosion
import dev.corrosion.Row
import dev.corrosion.Statement
import dev.corrosion.spring.autoconfigure.CorrosionAutoConfiguration
import dev.corrosion.spring.autoconfigure.CorrosionListenerAutoConfiguration
import dev.corrosion.spring.listener.CorrosionListener
import dev.corrosion.spring.listener.Delivery
import java.math.BigDecimal
import java.nio.file.Path
import java.time.Instant
import java.util.UUID
import java.util.concurrent.LinkedBlockingQueue
import kotlin.time.Duration
import kotlin.time.Duration.Companion.milliseconds
import kotlin.uuid.ExperimentalUuidApi
import kotlin.uuid.Uuid
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatThrownBy
import org.junit.jupiter.api.AfterAll
import org.junit.jupiter.api.BeforeAll
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.TestInstance
import org.junit.jupiter.api.io.TempDir
import org.junit.jupiter.params.ParameterizedTest
import org.junit.jupiter.params.provider.Arguments.arguments
import org.junit.jupiter.params.provider.MethodSource
import org.junit.jupiter.params.provider.ValueSource
import org.springframework.boot.WebApplicationType
import org.springframework.boot.autoconfigure.ImportAutoConfiguration
import org.springframework.boot.builder.SpringApplicationBuilder
import org.springframework.context.ConfigurableApplicationContext
import org.springframework.context.annotation.Bean
import org.springframework.core.convert.converter.Converter
import org.springframework.jdbc.core.DataClassRowMapper
import org.springframework.jdbc.core.JdbcTemplate
import org.springframework.jdbc.core.PreparedStatementSetter

/** Values of Kotlin on their way into a real node and out of it. */
@OptIn(ExperimentalUuidApi::class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KotlinRowsTests {
    @JvmInline value class Sku(val text: String)

    @JvmInline
    value class Cents(val amount: Long) {
        init {
            require(amount >= 0) { "no debts" }
        }
    }

    @JvmInline value class Price(val cents: Cents)

    @JvmInline value class Stock(private val count: UInt)

    @JvmInline value class Key(val id: UUID)

    @JvmInline value class Due(val at: Instant)

    @JvmInline value class Flag(val on: Boolean)

    @JvmInline value class Exact(val number: BigDecimal)

    @JvmInline value class Note(val text: String?)

    @JvmInline value class Skus(val all: List<Sku>)

    @JvmInline value class Box<T>(val content: T)

    @JvmInline value class Name(val text: String) : CharSequence by text

    @JvmInline
    private value class Hidden private constructor(private val text: String) {
        constructor(number: Int) : this("#$number")
    }

    data class Item(val sku: Sku, val price: Price = Price(Cents(5)))

    data class Nullables(
        val sku: Sku?,
        val price: Price?,
        val note: Note,
        val other: Note?,
        val count: UInt? = null,
        val last: Sku? = null,
    )

    data class Order(
        val id: Sku,
        val skus: List<Sku>,
        val wrapped: Skus,
        val item: Item,
        val byName: Map<String, List<Item>>,
        val box: Box<Int>,
    )

    data class Defaults(
        val id: String,
        val title: String = "of $id",
        val rank: Int = 7,
        val note: String? = "none",
        val due: String?,
    )

    data class AllDefaults(val rank: Int = 7)

    data class Clearable(
        val text: String? = "none",
        val rank: Int? = 7,
        val sku: Sku? = Sku("a"),
        val count: UInt? = 1u,
        val note: Note = Note("none"),
        val price: Price = Price(Cents(5)),
    )

    private class Closed private constructor(val sku: Sku, val rank: Int = 7)

    open class Entity<T> {
        var id: T? = null
    }

    @JvmInline value class Maybe(val sku: Sku?)

    @JvmInline value class Remark(val note: Note)

    private class Odd(
        val hidden: Hidden,
        val words: Array<String>,
        val bytes: ByteArray,
        val note: Note = Note("none"),
    )

    /** More parameters than one int has bits. */
    class Wide(
        val c0: Int = 0,
        val c1: Int = 1,
        val c2: Int = 2,
        val c3: Int = 3,
        val c4: Int = 4,
        val c5: Int = 5,
        val c6: Int = 6,
        val c7: Int = 7,
        val c8: Int = 8,
        val c9: Int = 9,
        val c10: Int = 10,
        val c11: Int = 11,
        val c12: Int = 12,
        val c13: Int = 13,
        val c14: Int = 14,
        val c15: Int = 15,
        val c16: Int = 16,
        val c17: Int = 17,
        val c18: Int = 18,
        val c19: Int = 19,
        val c20: Int = 20,
        val c21: Int = 21,
        val c22: Int = 22,
        val c23: Int = 23,
        val c24: Int = 24,
        val c25: Int = 25,
        val c26: Int = 26,
        val c27: Int = 27,
        val c28: Int = 28,
        val c29: Int = 29,
        val c30: Int = 30,
        val c31: Int = 31,
        val c32: Int = 32,
    )

    class Mutable : Entity<Sku>() {
        var sku = Sku("none")
        var price: Price? = null
        var isSold = false
        var title = "none"
    }

    @ImportAutoConfiguration(CorrosionAutoConfiguration::class, CorrosionListenerAutoConfiguration::class)
    class Shop {
        @Bean
        fun schema() = CorrosionSchema("shop", "CREATE TABLE items (sku TEXT PRIMARY KEY, price INTEGER, exact TEXT)")

        @Bean fun ears() = Ears()
    }

    class Ears {
        val wanted: Any = Sku("heard")
        val heard = LinkedBlockingQueue<Any>()

        @CorrosionListener("SELECT sku FROM items WHERE sku = ?", parameters = ["#{ears.wanted}"])
        fun all(skus: List<Sku>) {
            heard.addAll(skus)
        }

        @CorrosionListener("SELECT sku FROM items WHERE sku = ?", parameters = ["#{ears.wanted}"], name = "durable")
        fun each(change: Change<Item>) {
            heard.add(change.value())
        }

        @CorrosionListener(
            "SELECT sku, price FROM items WHERE sku = ?",
            parameters = ["#{ears.wanted}"],
            name = "shared",
            delivery = Delivery.ONE_INSTANCE,
        )
        fun shared(change: Change<Item>) {
            heard.add(change.value())
        }
    }

    private lateinit var context: ConfigurableApplicationContext
    private val node
        get() = context.getBean(Corrosion::class.java)

    private val template
        get() = context.getBean(CorrosionTemplate::class.java)

    private val jdbc
        get() = JdbcTemplate(node.dataSource())

    @BeforeAll
    fun start(@TempDir directory: Path) {
        context =
            SpringApplicationBuilder(Shop::class.java)
                .web(WebApplicationType.NONE)
                .run("--corrosion.node.data-directory=$directory", "--corrosion.cluster.port=0")
    }

    @AfterAll fun stop() = context.close()

    private inline fun <reified T : Any> one(sql: String, vararg parameters: Any?): T =
        template.queryOne(T::class.java, sql, *parameters).block()!!

    data class Deleted(
        val sku: Sku,
        val count: Long,
        val text: String,
        val price: Price,
        val stock: Stock,
        val note: String?,
    )

    @Test
    fun `row with only its key has zero where null is not allowed`() {
        val row = Row.of(listOf("sku", "count", "text", "price", "stock", "note"), "a", null, null, null, null, null)

        assertThat(template.keyMapper(Deleted::class.java).map(row))
            .isEqualTo(Deleted(Sku("a"), 0, "", Price(Cents(0)), Stock(0u), null))
    }

    fun values() =
        listOf(
            arguments(Sku("a"), "'a'"),
            arguments(Sku("\"a\""), "'\"a\"'"),
            arguments(Sku("[1]"), "'[1]'"),
            arguments(Price(Cents(3)), "3"),
            arguments(Stock(UInt.MAX_VALUE), "4294967295"),
            arguments(Key(UUID(1, 2)), "'${UUID(1, 2)}'"),
            arguments(Due(Instant.EPOCH), "'1970-01-01T00:00:00.000000000Z'"),
            arguments(Flag(true), "1"),
            arguments(Note(null), "NULL"),
            arguments(Maybe(null), "NULL"),
            arguments(Maybe(Sku("a")), "'a'"),
            arguments(Remark(Note(null)), "NULL"),
            arguments(Name("a"), "'a'"),
            arguments(Hidden(1), "'#1'"),
            arguments(UByte.MAX_VALUE, "255"),
            arguments(UShort.MAX_VALUE, "65535"),
            arguments(Long.MAX_VALUE.toULong(), "9223372036854775807"),
            arguments(1500.milliseconds, "'PT0000000000000000001.500000000S'"),
            arguments((-60_500).milliseconds, "'P-106751991167300DT9223372036854719939.500000000S'"),
            arguments(Duration.INFINITE, "'PT0035999999999996400.000000000S'"),
            arguments(Uuid.fromLongs(1, 2), "'${UUID(1, 2)}'"),
            arguments(kotlin.time.Instant.fromEpochMilliseconds(1), "'1970-01-01T00:00:00.001000000Z'"),
        )

    @ParameterizedTest
    @MethodSource("values")
    fun storesTheContentInEveryWayAndReadsItBack(value: Any, stored: String) {
        val named = Statement.of("SELECT quote(:value)", mapOf("value" to value))

        assertThat(one<String>("SELECT quote(?)", value)).isEqualTo(stored)
        assertThat(template.queryOne(String::class.java, named).block()).isEqualTo(stored)
        assertThat(node.query(named)[0].get(0)).isEqualTo(stored)
        assertThat(
                jdbc.query(
                    "SELECT quote(?)",
                    PreparedStatementSetter { it.setObject(1, value) },
                    { row, _ -> row.getString(1) },
                )
            )
            .containsExactly(stored)
        assertThat(template.queryOne(value.javaClass, "SELECT $stored").block()).isEqualTo(value)
    }

    @Test
    fun keepsAllDigitsWithJdbc() {
        val exact = Exact(BigDecimal("1.23456789012345678901234567890"))
        jdbc.update("INSERT INTO items (sku, exact) VALUES ('exact', ?)", exact)

        assertThat(one<Exact>("SELECT exact FROM items WHERE sku = 'exact'")).isEqualTo(exact)
    }

    @Test
    fun refusesWhatDoesNotFit() {
        assertThatThrownBy { one<String>("SELECT ?", ULong.MAX_VALUE) }.hasMessageContaining("does not fit")
        mapOf<String, () -> Any>(
                "-1 is no UInt" to { one<Stock>("SELECT -1") },
                "256 is no UByte" to { one<UByte>("SELECT 256") },
                "to Duration" to { one<Duration>("SELECT 2000") },
                "no debts" to { one<Item>("SELECT 'a' AS sku, -1 AS price") },
                "sku of Item is not nullable" to { one<Item>("SELECT NULL AS sku") },
                "title of Mutable is not nullable" to { one<Mutable>("SELECT NULL AS title") },
                "No column for sku" to { one<Item>("SELECT 1 AS price") },
                "None of the columns" to { one<AllDefaults>("SELECT 1 AS other") },
            )
            .forEach { (message, read) ->
                assertThatThrownBy { read() }
                    .isInstanceOf(RowMappingException::class.java)
                    .hasMessageContaining(message)
            }
    }

    @Test
    fun mapsNullableValueClasses() {
        val sql = "SELECT ?1 AS sku, ?2 AS price, ?1 AS note, ?1 AS other, ?2 AS count, ?1 AS last"

        assertThat(one<Nullables>(sql, null, null)).isEqualTo(Nullables(null, null, Note(null), null))
        assertThat(one<Nullables>(sql, "a", 1))
            .isEqualTo(Nullables(Sku("a"), Price(Cents(1)), Note("a"), Note("a"), 1u, Sku("a")))
    }

    @Test
    fun usesDefaultsForColumnsThatAreNotSelected() {
        assertThat(one<Defaults>("SELECT 'a' AS id, NULL AS due")).isEqualTo(Defaults("a", due = null))
        assertThat(one<Item>("SELECT 'a' AS sku")).isEqualTo(Item(Sku("a")))
        val wide = one<Wide>("SELECT -1 AS c0")
        assertThat(listOf(wide.c0, wide.c31, wide.c32)).containsExactly(-1, 31, 32)
        val odd = one<Odd>("SELECT '#1' AS hidden, json_array('a') AS words, x'01' AS bytes")
        assertThat(listOf(odd.hidden, odd.words[0], odd.bytes.size, odd.note))
            .isEqualTo(listOf(Hidden(1), "a", 1, Note("none")))
        assertThat(one<Closed>("SELECT 'a' AS sku").rank).isEqualTo(7)
    }

    @ParameterizedTest
    @ValueSource(strings = ["'t', 1, 'n', 'd'", "NULL, 0, 'n', NULL"])
    fun agreesWithTheMapperOfSpring(values: String) {
        val sql = "WITH t (id, title, rank, note, due) AS (VALUES ('a', $values)) SELECT * FROM t"

        assertThat(jdbc.query(sql, DataClassRowMapper(Defaults::class.java))).containsExactly(one<Defaults>(sql))
    }

    @Test
    fun keepsNullWhereAParameterWithADefaultCanHoldIt() {
        val nulls = "SELECT NULL AS text, NULL AS rank, NULL AS sku, NULL AS count, NULL AS note, NULL AS price"

        assertThat(one<Clearable>(nulls)).isEqualTo(Clearable(null, null, null, null, Note(null)))
        assertThat(one<Clearable>("SELECT NULL AS rank")).isEqualTo(Clearable(rank = null))
    }

    @Test
    fun usesTheDefaultOfANumberForNull() {
        assertThat(one<AllDefaults>("SELECT NULL AS rank").rank).isEqualTo(7)
    }

    @Test
    fun setsProperties() {
        val row = one<Mutable>("SELECT 'a' AS sku, 2 AS price, 1 AS is_sold")

        assertThat(listOf(row.sku, row.price, row.isSold, row.title))
            .isEqualTo(listOf(Sku("a"), Price(Cents(2)), true, "none"))
        assertThat(one<Mutable>("SELECT 'a' AS id").id).isEqualTo(Sku("a"))
        assertThat(one<Mutable>("SELECT NULL AS price").price).isNull()
    }

    @Test
    fun storesListsAndDataClassesAsJson() {
        val skus = listOf(Sku("a"), Sku("b"))
        val item = Item(Sku("c"))
        val order = Order(Sku("o"), skus, Skus(skus), item, mapOf("x" to listOf(item)), Box(1))
        val sql = "SELECT ? AS id, ? AS skus, ? AS wrapped, ? AS item, ? AS by_name, ? AS box"

        assertThat(one<String>("SELECT group_concat(value) FROM json_each(?)", skus)).isEqualTo("a,b")
        assertThat(one<Order>(sql, order.id, skus, order.wrapped, """{"sku":"c"}""", order.byName, order.box))
            .isEqualTo(order)
    }

    class CentsToText : Converter<Cents, String> {
        override fun convert(source: Cents) = "${source.amount} ct"
    }

    class TextToCents : Converter<String, Cents> {
        override fun convert(source: String) = Cents(source.removeSuffix(" ct").toLong())
    }

    @Test
    fun prefersConvertersAlsoForTheContent() {
        CorrosionTemplate(node, LiveStreams(), CorrosionConversions(null, listOf(CentsToText(), TextToCents()))).use {
            assertThat(it.queryOne(Item::class.java, "SELECT ?1 AS sku, ?1 AS price", Price(Cents(2))).block())
                .isEqualTo(Item(Sku("2 ct"), Price(Cents(2))))
        }
    }

    @Test
    fun findsKeysThatWereStoredAsJsonAfterTheStatementOfTheManual() {
        val sku = Sku("7\" nail")
        jdbc.update("INSERT INTO items (sku) VALUES (?)", context.getBean(CorrosionJson::class.java).write(sku))
        assertThat(one<Long>("SELECT count(*) FROM items WHERE sku = ?", sku)).isZero()

        jdbc.update("""UPDATE items SET sku = sku ->> '$' WHERE sku LIKE '"%"' AND json_valid(sku)""")

        assertThat(one<Sku>("SELECT sku FROM items WHERE sku = ?", sku)).isEqualTo(sku)
    }

    @Test
    fun servesListeners() {
        val item = Item(Sku("heard"), Price(Cents(9)))
        template.execute("INSERT INTO items (sku, price) VALUES (?, ?)", item.sku, item.price).block()

        val heard = context.getBean(Ears::class.java).heard
        assertThat(List(3) { heard.take() }).containsExactlyInAnyOrder(item.sku, Item(item.sku), item)
    }
}
