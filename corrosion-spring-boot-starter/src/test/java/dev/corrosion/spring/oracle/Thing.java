package dev.corrosion.spring.oracle;

import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderColumn;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Year;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.NullUnmarked;
import org.springframework.data.annotation.Transient;

/** Entity of JPA and Spring Data JDBC with each basic type. Transient are those that the latter lacks on PostgreSQL. */
@Entity(name = "Thing")
@NullUnmarked
class Thing {

    enum Colour {
        RED,
        GREEN,
        BLUE
    }

    /** Has the collections. */
    @Entity(name = "Shelf")
    static class Shelf {
        @Id
        Integer id;

        String title;

        @OneToMany(mappedBy = "shelf")
        List<Thing> things = new ArrayList<>();

        @ElementCollection
        @OrderColumn
        List<String> tags = new ArrayList<>();

        @ElementCollection
        Map<String, Integer> stock = new HashMap<>();
    }

    @Id
    @org.springframework.data.annotation.Id
    Integer id;

    @Transient
    @ManyToOne(fetch = FetchType.LAZY)
    Shelf shelf;

    Boolean flag;
    Short small;
    Integer qty;
    Long big;
    Float ratio;
    Double weight;

    @Column(precision = 19, scale = 2)
    BigDecimal price;

    @Column(precision = 12, scale = 6)
    BigDecimal rate;

    BigDecimal amount;
    String name;
    UUID token;
    byte[] bytes;

    @Enumerated(EnumType.STRING)
    Colour colour;

    LocalDate sold;
    LocalTime opens;
    LocalDateTime paid;
    Instant seen;
    OffsetDateTime sent;
    Timestamp stamp;

    @Transient
    Byte tiny;

    @Transient
    BigInteger huge;

    @Transient
    Character letter;

    @Transient
    Colour shade;

    @Transient
    ZonedDateTime met;

    @Transient
    OffsetTime rings;

    @Transient
    Duration took;

    @Transient
    Year built;

    @Transient
    Date legacy;

    @Transient
    Calendar noted;

    @Transient
    java.sql.Date due;

    @Transient
    Time alarm;
}
