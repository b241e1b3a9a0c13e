package dev.corrosion.spring.oracle;

import dev.corrosion.JavaValues;
import dev.corrosion.spring.oracle.Verdicts.Rule;
import jakarta.persistence.Query;
import java.io.IOException;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Year;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Collection;
import java.util.Comparator;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.data.domain.Example;
import org.springframework.data.domain.ExampleMatcher;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Sort;
import org.springframework.data.repository.query.parser.Part;
import org.springframework.data.repository.query.parser.PartTree;
import org.springframework.util.ReflectionUtils;

/** Runs the cases through each interface of a node and of the reference. */
@NullUnmarked
final class Comparison {

    private static final Pattern PARAMETER = Pattern.compile("(?<=[ (]:)[a-z]+(?:2|_list)?\\b");

    private static final Rule FRACTIONS =
            new Rule("differs", "", "Spring Data JDBC gives PostgreSQL a LocalTime without the fraction of its second");

    private final Database reference;
    private final Database node;
    private final Things things;
    private final Verdicts verdicts;
    private final boolean quick;
    private final Pattern only = Pattern.compile(System.getProperty("oracle.only", ""));

    /** @param quick whether to run only what H2 answers like PostgreSQL, and that with fewer values */
    Comparison(Database reference, Database node, Things things, Verdicts verdicts, boolean quick) {
        this.reference = reference;
        this.node = node;
        this.things = things;
        this.verdicts = verdicts;
        this.quick = quick;
    }

    void run() throws IOException {
        for (Case one : Case.read("hql.txt")) {
            parameters(one)
                    .forEach(values -> compare(
                            "HQL " + one.statement(),
                            values.values(),
                            one.rule(),
                            database ->
                                    hql(database, database == node ? one.statement() : one.forReference(), values)));
        }
        for (Case one : Case.read("sql.txt")) {
            parameters(one).forEach(values -> sql(one, values));
        }
        derivedQueries("JPA ", database -> database.jpaFinders, Finders.OfJpa.class);
        derivedQueries("Data JDBC ", database -> database.jdbcFinders, Finders.class);
        if (!quick) {
            things.columns().forEach(this::values);
            Stream.of(Keyed.class.getDeclaredClasses()).forEach(this::keys);
        }
    }

    private void compare(String name, Object input, Rule rule, Function<Database, Object> action) {
        if (only.matcher(name).find()) {
            verdicts.compare(
                    name,
                    input,
                    rule,
                    () -> reference.trying(() -> action.apply(reference)),
                    () -> node.trying(() -> action.apply(node)));
        }
    }

    /** Returns the values with which a case runs: those of each row, if it has parameters. */
    private List<Map<String, Object>> parameters(Case one) {
        List<String> names = PARAMETER
                .matcher(one.statement())
                .results()
                .map(MatchResult::group)
                .toList();
        List<Map<String, Object>> all = new ArrayList<>();
        for (int row = 0;
                row < (quick && !one.quick() ? 0 : names.isEmpty() ? 1 : quick ? 3 : Things.ROWS - 1);
                row++) {
            Map<String, Object> values = new LinkedHashMap<>();
            for (String name : names) {
                String column = name.replaceFirst("2|_list", "");
                values.put(
                        name,
                        name.endsWith("_list")
                                ? list(column, row)
                                : things.value(column, name.endsWith("2") ? row + 1 : row));
            }
            all.add(values);
        }
        return all;
    }

    private List<Object> list(String column, int row) {
        return List.of(things.value(column, row), things.value(column, row + 5));
    }

    private Object hql(Database database, String statement, Map<String, Object> values) {
        Query query = database.entities.createQuery(Case.whole(statement, "Thing"));
        values.forEach(query::setParameter);
        return Case.writes(statement)
                ? List.of(query.executeUpdate(), written(database, statement))
                : query.getResultList();
    }

    /** Returns the columns that a statement names, of all rows. */
    private Object written(Database database, String statement) {
        Stream<String> named =
                things.columns().stream().filter(column -> statement.matches(".*\\b" + column + "\\b.*"));
        return database.entities
                .createQuery("select "
                        + String.join(
                                ", ", Stream.concat(Stream.of("id"), named).toList()) + " from Thing order by id")
                .getResultList();
    }

    /** A node is asked for the Java types that the columns have in the reference. */
    private void sql(Case one, Map<String, Object> values) {
        List<Class<?>> types = new ArrayList<>();
        Function<Database, Object> client = database -> {
            String sql = Case.whole(database == node ? one.statement() : one.forReference(), "thing");
            Map<String, Object> bound = new LinkedHashMap<>(values);
            bound.replaceAll((name, value) -> database == node ? value : forDriver(value));
            return Case.writes(sql)
                    ? List.of(database.jdbc.sql(sql).params(bound).update(), written(database, sql))
                    : database.jdbc
                            .sql(sql)
                            .params(bound)
                            .query((rows, n) -> row(rows, types, database == node))
                            .list();
        };
        compare("JdbcClient " + one.statement(), values.values(), one.rule(), client);
        String sql = Case.whole(one.statement(), "thing");
        // Hibernate guesses the Java types of a native query from the result, which does not tell an instant from a
        // local time. It passes an enum as its ordinal.
        if (List.of(String.class, BigDecimal.class, Double.class, LocalDate.class, LocalDateTime.class, LocalTime.class)
                        .containsAll(types)
                && !sql.matches(".*(::|:colour).*")) {
            compare("JPA native " + one.statement(), values.values(), one.rule(), database -> {
                Query query = database.entities.createNativeQuery(
                        database == node ? sql : Case.whole(one.forReference(), "thing"));
                values.forEach(query::setParameter);
                return Case.writes(sql)
                        ? List.of(query.executeUpdate(), written(database, sql))
                        : query.getResultList();
            });
        }
        Object[] named = values.isEmpty() ? new Object[0] : new Object[] {values};
        compare("template " + one.statement(), values.values(), one.rule(), database -> {
            if (database == reference) {
                return client.apply(database);
            }
            return Case.writes(sql)
                    ? List.of(database.template.execute(sql, named).block().rowsAffected(), written(database, sql))
                    : database.template
                            .query(
                                    row -> IntStream.range(0, types.size())
                                            .mapToObj(i -> row.get(i) == null
                                                    ? null
                                                    : row.decimal(i) != null && types.get(i) == BigDecimal.class
                                                            ? row.decimal(i)
                                                            : JavaValues.read(row.get(i), types.get(i)))
                                            .toList(),
                                    sql,
                                    named)
                            .collectList()
                            .block();
        });
    }

    private static List<Object> row(ResultSet rows, List<Class<?>> types, boolean ofNode) throws SQLException {
        List<Object> row = new ArrayList<>();
        for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
            if (types.size() < i) {
                types.add(
                        ofNode
                                ? Object.class
                                : switch (rows.getMetaData()
                                        .getColumnTypeName(i)
                                        .toLowerCase(Locale.ROOT)) {
                                    case "timestamptz", "timestamp with time zone" -> OffsetDateTime.class;
                                    case "timestamp" -> LocalDateTime.class;
                                    case "date" -> LocalDate.class;
                                    case "time" -> LocalTime.class;
                                    case "numeric", "decfloat" -> BigDecimal.class;
                                    case "float4", "real" -> Float.class;
                                    case "float8", "double precision" -> Double.class;
                                    case "bool", "boolean" -> Boolean.class;
                                    case "uuid" -> UUID.class;
                                    case "bytea" -> byte[].class;
                                    default -> String.class;
                                });
            }
            Class<?> type = types.get(i - 1);
            row.add(
                    type == String.class
                            ? rows.getString(i)
                            : type == BigDecimal.class
                                    ? rows.getBigDecimal(i)
                                    : type == byte[].class ? rows.getBytes(i) : rows.getObject(i, type));
        }
        return row;
    }

    /** Converts the types that PostgreSQL's driver does not take, as Hibernate does. */
    @SuppressWarnings("JavaUtilDate")
    private static Object forDriver(Object value) {
        if (value instanceof List<?> list) {
            return list.stream().map(Comparison::forDriver).toList();
        } else if (value instanceof Instant instant) {
            return instant.atOffset(ZoneOffset.UTC);
        } else if (value instanceof ZonedDateTime zoned) {
            return zoned.toOffsetDateTime();
        } else if (value instanceof Duration duration) {
            return duration.toNanos();
        } else if (value instanceof Year year) {
            return year.getValue();
        } else if (value instanceof BigInteger integer) {
            return new BigDecimal(integer);
        } else if (value instanceof Calendar calendar) {
            return Timestamp.from(calendar.toInstant());
        }
        return value instanceof Enum || value instanceof Character
                ? value.toString()
                : value.getClass() == Date.class ? new Timestamp(((Date) value).getTime()) : value;
    }

    private void derivedQueries(String name, Function<Database, Finders> finders, Class<?> type) {
        List<Method> methods = Stream.of(type.getMethods())
                .filter(method -> Finders.class.isAssignableFrom(method.getDeclaringClass()))
                .filter(method -> !quick || method.getName().matches("findBy(NameContaining|NameIgnoreCase|SeenAfter)"))
                .sorted(Comparator.comparing(Method::getName))
                .toList();
        for (Method method : methods) {
            ReflectionUtils.makeAccessible(method);
            for (int row = 0; row < (method.getParameterCount() == 0 ? 1 : Things.ROWS - 1); row++) {
                Object[] arguments = arguments(method, row);
                compare(
                        name + method.getName(),
                        arguments,
                        name.contains("JDBC") && method.getName().contains("Opens") ? FRACTIONS : Rule.SAME,
                        database -> {
                            Object found = ReflectionUtils.invokeMethod(method, finders.apply(database), arguments);
                            return found instanceof List<?> list
                                            && !method.getName().contains("OrderBy")
                                    ? list.stream()
                                            .map(thing -> ((Thing) thing).id)
                                            .sorted()
                                            .toList()
                                    : found;
                        });
            }
        }
        for (int row = 0; row < (quick ? 0 : Things.ROWS - 1); row++) {
            Thing probe = new Thing();
            probe.name = (String) things.value("name", row);
            Example<Thing> example = Example.of(
                    probe,
                    ExampleMatcher.matching()
                            .withIgnoreCase()
                            .withStringMatcher(ExampleMatcher.StringMatcher.CONTAINING));
            compare(name + "by example", probe.name, Rule.SAME, database -> finders.apply(database)
                    .findAll(example, Sort.by("id")));
        }
    }

    private Object[] arguments(Method method, int row) {
        List<Object> arguments = new ArrayList<>();
        for (Part part : new PartTree(method.getName(), Thing.class).getParts()) {
            String column = part.getProperty().getSegment();
            for (int i = 0; i < part.getNumberOfArguments(); i++) {
                boolean several = method.getParameterTypes()[arguments.size()] == Collection.class;
                Object value = several ? list(column, row) : things.value(column, row + arguments.size());
                // On PostgreSQL, a backslash in a pattern of Spring Data JDBC is an escape character; on Oracle it is
                // not.
                arguments.add(
                        value instanceof String text && part.getType().name().endsWith("LIKE")
                                ? text.replace('\\', '_') + "%"
                                : value);
            }
        }
        return arguments.toArray();
    }

    /** A column as a value of an entity, and as the order of pages. */
    private void values(String column) {
        Sort sort = Sort.by(Sort.Order.desc(column).nullsLast(), Sort.Order.asc("id"));
        Function<List<Thing>, Object> field = all -> all.stream()
                .map(thing -> new DirectFieldAccessor(thing).getPropertyValue(column))
                .toList();
        compare(
                "JPA pages by " + column,
                null,
                Rule.SCALE,
                database -> field.apply(
                        database.jpaFinders.findAll(PageRequest.of(1, 7, sort)).getContent()));
        if (!Things.isOnlyOfJpa(column)) {
            compare(
                    "Data JDBC pages by " + column,
                    null,
                    ofDataJdbc(column),
                    database -> field.apply(database.jdbcFinders
                            .findAll(PageRequest.of(1, 7, sort))
                            .getContent()));
            compare("Data JDBC saves " + column, null, ofDataJdbc(column), database -> {
                IntStream.range(0, Things.ROWS).forEach(row -> database.jdbcFinders.save(things.row(row)));
                return List.of(
                        field.apply(database.jdbcFinders.findAll(sort)),
                        field.apply(database.jpaFinders.findAll(sort)));
            });
        }
    }

    private static Rule ofDataJdbc(String column) {
        return column.equals("opens") ? FRACTIONS : Rule.SCALE;
    }

    /** Counts how often each value of a column occurs, in a table that has the values as keys. */
    private void keys(Class<?> type) {
        String column = type.getSimpleName().substring(2).toLowerCase(Locale.ROOT);
        List<Object> keys = IntStream.range(0, 2 * Things.ROWS)
                .mapToObj(row -> things.value(column, row))
                .toList();
        Function<Object, Keyed<?>> create = key -> {
            Keyed<?> entity = (Keyed<?>) BeanUtils.instantiateClass(type);
            new DirectFieldAccessor(entity).setPropertyValue("id", key);
            return entity;
        };
        Function<Database, Object> counted = database -> database.entities
                .createQuery("select id, uses from " + type.getSimpleName() + " order by id")
                .getResultList();
        compare("JPA key " + column, null, Rule.SCALE, database -> {
            for (Object key : keys) {
                Keyed<?> found = (Keyed<?>) database.entities.find(type, key);
                if (found == null) {
                    database.entities.persist(create.apply(key));
                } else {
                    found.uses++;
                }
                database.entities.flush();
                database.entities.clear();
            }
            return counted.apply(database);
        });
        if (!Things.isOnlyOfJpa(column)) {
            compare("Data JDBC key " + column, null, ofDataJdbc(column), database -> {
                for (Object key : keys) {
                    Keyed<?> found = (Keyed<?>) database.aggregates.findById(key, type);
                    if (found == null) {
                        database.aggregates.insert(create.apply(key));
                    } else {
                        found.uses++;
                        database.aggregates.update(found);
                    }
                }
                return counted.apply(database);
            });
        }
        String upsert = "insert into by_" + column + " values (?, 0) on conflict (id) do update set uses = by_" + column
                + ".uses + 1";
        for (String name : List.of("JdbcClient", "template")) {
            compare(name + " key " + column, null, Rule.SCALE, database -> {
                for (Object key : keys) {
                    if (database == node && name.equals("template")) {
                        database.template.execute(upsert, key).block();
                    } else {
                        database.jdbc
                                .sql(upsert)
                                .param(database == node ? key : forDriver(key))
                                .update();
                    }
                }
                return counted.apply(database);
            });
        }
    }
}
