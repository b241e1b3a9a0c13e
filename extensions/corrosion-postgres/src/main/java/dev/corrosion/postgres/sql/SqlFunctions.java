package dev.corrosion.postgres.sql;

import dev.corrosion.memory.HeapFullException;
import dev.corrosion.memory.HeapMeter;
import dev.corrosion.postgres.sql.routines.Decimals;
import dev.corrosion.postgres.sql.routines.Routine;
import dev.corrosion.postgres.sql.routines.Routines;
import dev.corrosion.postgres.sql.routines.Types;
import dev.corrosion.postgres.sql.routines.Values;
import dev.corrosion.postgres.type.PgException;
import dev.corrosion.postgres.type.PgType;
import dev.corrosion.store.sqlite.ConnectionExtension;
import dev.corrosion.store.sqlite.rewrite.ValueFunction;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.sqlite.Collation;
import org.sqlite.Function;

/** Gives a connection of SQLite the functions and collations that translated statements use. A node finds it as a service. */
public final class SqlFunctions implements ConnectionExtension {
    static final String SUM = "postgres_sum";

    /** Memory that calculating with a text needs at most, for each of its characters. */
    private static final int EXPANSION = 8;

    static String collation(PgType type) {
        return "postgres_" + Types.base(type).shortName();
    }

    @Override
    public void install(Connection connection) throws SQLException {
        Function.create(connection, Routine.CALL, new Call(), -1, Function.FLAG_DETERMINISTIC);
        Function.create(connection, SUM, new Sum(), 1, Function.FLAG_DETERMINISTIC);
        for (PgType type : PgType.values()) {
            if (Types.isCollated(type) && Types.base(type) == type) {
                Collation.create(connection, collation(type), new Order(type));
            }
        }
    }

    /** Runs the routine whose id is the first argument. */
    private static final class Call extends ValueFunction {
        @Override
        protected void xFunc() throws SQLException {
            try (HeapMeter meter = new HeapMeter()) {
                List<@Nullable Object> values = new ArrayList<>();
                for (int i = 1; i < args(); i++) {
                    Object value = value(i);
                    meter.reserve(EXPANSION * HeapMeter.sizeOf(value));
                    values.add(value);
                }
                answer(Routines.byId(value_int(0)).run(values));
            } catch (PgException e) {
                error(RaisedErrors.message(e.sqlState(), e));
            } catch (HeapFullException e) {
                error(RaisedErrors.message("53200", e));
            }
        }
    }

    /** Exact sum. It is no window function, since the driver aborts the process if one of those has an empty frame. */
    private static final class Sum extends Function.Aggregate {
        private @Nullable BigDecimal sum;

        @Override
        protected void xStep() throws SQLException {
            try {
                String digits = value_text(0);
                if (digits != null) {
                    sum = Decimals.of(digits).add(sum == null ? BigDecimal.ZERO : sum);
                }
            } catch (PgException e) {
                error(RaisedErrors.message(e.sqlState(), e));
            }
        }

        @Override
        protected void xFinal() throws SQLException {
            if (sum != null) {
                result(sum.toPlainString());
            }
        }
    }

    private static final class Order extends Collation {
        private final PgType type;

        Order(PgType type) {
            this.type = type;
        }

        @Override
        protected int xCompare(String first, String second) {
            try {
                return first.equals(second)
                        ? 0
                        : Values.compare(type, Values.read(type, first), Values.read(type, second));
            } catch (RuntimeException e) {
                return first.compareTo(second); // a collation cannot fail; translated statements pass valid values only
            }
        }
    }
}
