package dev.corrosion.spring.oracle;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.MappedSuperclass;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Year;
import java.time.ZonedDateTime;
import java.util.UUID;
import org.jspecify.annotations.NullUnmarked;

/** Entities whose key has the type of the field of {@link Thing} that their name ends with. */
@MappedSuperclass
@NullUnmarked
abstract class Keyed<K> {

    @Id
    @org.springframework.data.annotation.Id
    K id;

    int uses;

    @Entity(name = "ByFlag")
    static class ByFlag extends Keyed<Boolean> {}

    @Entity(name = "BySmall")
    static class BySmall extends Keyed<Short> {}

    @Entity(name = "ByQty")
    static class ByQty extends Keyed<Integer> {}

    @Entity(name = "ByBig")
    static class ByBig extends Keyed<Long> {}

    @Entity(name = "ByWeight")
    static class ByWeight extends Keyed<Double> {}

    @Entity(name = "ByPrice")
    static class ByPrice extends Keyed<BigDecimal> {}

    @Entity(name = "ByHuge")
    static class ByHuge extends Keyed<BigInteger> {}

    @Entity(name = "ByLetter")
    static class ByLetter extends Keyed<Character> {}

    @Entity(name = "ByName")
    static class ByName extends Keyed<String> {}

    @Entity(name = "ByToken")
    static class ByToken extends Keyed<UUID> {}

    @Entity(name = "BySold")
    static class BySold extends Keyed<LocalDate> {}

    @Entity(name = "ByOpens")
    static class ByOpens extends Keyed<LocalTime> {}

    @Entity(name = "ByPaid")
    static class ByPaid extends Keyed<LocalDateTime> {}

    @Entity(name = "BySeen")
    static class BySeen extends Keyed<Instant> {}

    @Entity(name = "BySent")
    static class BySent extends Keyed<OffsetDateTime> {}

    @Entity(name = "ByMet")
    static class ByMet extends Keyed<ZonedDateTime> {}

    @Entity(name = "ByTook")
    static class ByTook extends Keyed<Duration> {}

    @Entity(name = "ByBuilt")
    static class ByBuilt extends Keyed<Year> {}

    @Entity(name = "ByStamp")
    static class ByStamp extends Keyed<Timestamp> {}
}
