package dev.corrosion.spring.oracle;

import java.math.BigDecimal;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.springframework.data.repository.ListCrudRepository;
import org.springframework.data.repository.ListPagingAndSortingRepository;
import org.springframework.data.repository.query.QueryByExampleExecutor;

/** Derived queries with each keyword that both Spring Data JPA and Spring Data JDBC have. */
interface Finders
        extends ListCrudRepository<Thing, Integer>,
                ListPagingAndSortingRepository<Thing, Integer>,
                QueryByExampleExecutor<Thing> {

    /** The keywords that only JPA has. */
    interface OfJpa extends Finders {

        List<Thing> findByShelfTagsIsEmpty();

        List<Thing> findByShelfTagsIsNotEmpty();

        List<Thing> findByNameInIgnoreCase(Collection<String> names);

        List<Thing> findByTookGreaterThanOrderByTookAscIdAsc(Duration took);

        List<Thing> findByMetBefore(ZonedDateTime met);
    }

    List<Thing> findByName(String name);

    List<Thing> findByNameIs(String name);

    List<Thing> findByNameEquals(String name);

    List<Thing> findByNameNot(String name);

    List<Thing> findByNameIgnoreCase(String name);

    List<Thing> findByNameNotIgnoreCase(String name);

    List<Thing> findByNameLike(String name);

    List<Thing> findByNameNotLike(String name);

    List<Thing> findByNameStartingWith(String name);

    List<Thing> findByNameEndingWith(String name);

    List<Thing> findByNameContaining(String name);

    List<Thing> findByNameNotContaining(String name);

    List<Thing> findByNameContainingIgnoreCase(String name);

    List<Thing> findByNameStartingWithIgnoreCase(String name);

    List<Thing> findByNameEndingWithIgnoreCase(String name);

    List<Thing> findByNameLikeIgnoreCase(String name);

    List<Thing> findByNameGreaterThan(String name);

    List<Thing> findByNameIn(Collection<String> names);

    List<Thing> findByNameNotIn(Collection<String> names);

    List<Thing> findByNameIsNull();

    List<Thing> findByNameIsNotNull();

    List<Thing> findByFlagTrue();

    List<Thing> findByFlagFalse();

    List<Thing> findByNameAndQty(String name, Integer qty);

    List<Thing> findByNameOrPrice(String name, BigDecimal price);

    List<Thing> findByNameContainingOrNameEndingWithAllIgnoreCase(String part, String end);

    List<Thing> findDistinctByFlag(Boolean flag);

    List<Thing> findByColour(Thing.Colour colour);

    List<Thing> findTop3ByQtyLessThanOrderByQtyDescIdAsc(Integer qty);

    Optional<Thing> findFirstBySeenNotNullOrderBySeenDescIdAsc();

    long countByNameContaining(String name);

    boolean existsByNameStartingWith(String name);

    long deleteByNameContaining(String name);

    long deleteBySeenBefore(Instant seen);

    List<Thing> findByQtyIn(Collection<Integer> values);

    List<Thing> findByQtyBetweenOrderByQtyDescIdAsc(Integer from, Integer to);

    List<Thing> findByBigIn(Collection<Long> values);

    List<Thing> findByBigBetweenOrderByBigDescIdAsc(Long from, Long to);

    List<Thing> findByWeightIn(Collection<Double> values);

    List<Thing> findByWeightBetweenOrderByWeightDescIdAsc(Double from, Double to);

    List<Thing> findByPriceIn(Collection<BigDecimal> values);

    List<Thing> findByPriceBetweenOrderByPriceDescIdAsc(BigDecimal from, BigDecimal to);

    List<Thing> findByAmountIn(Collection<BigDecimal> values);

    List<Thing> findByAmountBetweenOrderByAmountDescIdAsc(BigDecimal from, BigDecimal to);

    List<Thing> findByTokenIn(Collection<UUID> values);

    List<Thing> findByTokenBetweenOrderByTokenDescIdAsc(UUID from, UUID to);

    List<Thing> findBySoldIn(Collection<LocalDate> values);

    List<Thing> findBySoldBetweenOrderBySoldDescIdAsc(LocalDate from, LocalDate to);

    List<Thing> findByOpensIn(Collection<LocalTime> values);

    List<Thing> findByOpensBetweenOrderByOpensDescIdAsc(LocalTime from, LocalTime to);

    List<Thing> findByPaidIn(Collection<LocalDateTime> values);

    List<Thing> findByPaidBetweenOrderByPaidDescIdAsc(LocalDateTime from, LocalDateTime to);

    List<Thing> findBySeenIn(Collection<Instant> values);

    List<Thing> findBySeenBetweenOrderBySeenDescIdAsc(Instant from, Instant to);

    List<Thing> findBySentIn(Collection<OffsetDateTime> values);

    List<Thing> findBySentBetweenOrderBySentDescIdAsc(OffsetDateTime from, OffsetDateTime to);

    List<Thing> findByStampIn(Collection<Timestamp> values);

    List<Thing> findByStampBetweenOrderByStampDescIdAsc(Timestamp from, Timestamp to);

    List<Thing> findByPrice(BigDecimal value);

    List<Thing> findByPriceLessThanEqual(BigDecimal value);

    List<Thing> findByPriceGreaterThan(BigDecimal value);

    List<Thing> findBySeen(Instant value);

    List<Thing> findBySeenNot(Instant value);

    List<Thing> findBySeenAfter(Instant value);

    List<Thing> findBySeenBefore(Instant value);

    List<Thing> findBySeenGreaterThanEqual(Instant value);

    List<Thing> findByPaid(LocalDateTime value);

    List<Thing> findByPaidAfter(LocalDateTime value);

    List<Thing> findByPaidLessThanEqual(LocalDateTime value);

    List<Thing> findBySent(OffsetDateTime value);

    List<Thing> findBySentBefore(OffsetDateTime value);

    List<Thing> findBySoldAfter(LocalDate value);
}
