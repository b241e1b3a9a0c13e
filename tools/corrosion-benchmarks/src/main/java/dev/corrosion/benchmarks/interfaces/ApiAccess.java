package dev.corrosion.benchmarks.interfaces;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import java.util.Arrays;
import java.util.Objects;

/** The API of the core, which the client of an agent has too. */
record ApiAccess(Corrosion corrosion) implements Access {

    static Statement[] updates(double price, long... ids) {
        return Arrays.stream(ids)
                .mapToObj(id -> Statement.of(UPDATE, price, id))
                .toArray(Statement[]::new);
    }

    @Override
    public int read(long id) {
        return corrosion.query(Statement.of(BY_KEY, id)).size();
    }

    @Override
    public int page(long from) {
        return corrosion.query(Statement.of(PAGE, from)).size();
    }

    @Override
    public void write(double price, long... ids) {
        corrosion.write(updates(price, ids));
    }

    @Override
    public int firstResult(long shelf, long unused) {
        return Objects.requireNonNull(
                        corrosion.live(Statement.of(SHELF, shelf, unused)).blockFirst())
                .size();
    }

    @Override
    public Watch watch(long shelf) throws Exception {
        return Access.watch(corrosion.live(Statement.of(SHELF, shelf, -1)));
    }
}
