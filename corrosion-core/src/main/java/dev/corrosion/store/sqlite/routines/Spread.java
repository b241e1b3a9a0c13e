package dev.corrosion.store.sqlite.routines;

import java.sql.SQLException;
import org.sqlite.Function;
import org.sqlite.core.Codes;

/** Variance or standard deviation, by Welford's method. The driver copies it for each group. */
final class Spread extends Function.Aggregate {

    private final boolean ofSample;
    private final boolean root;
    private long count;
    private double mean;
    private double squares;

    Spread(boolean ofSample, boolean root) {
        this.ofSample = ofSample;
        this.root = root;
    }

    @Override
    protected void xStep() throws SQLException {
        if (value_type(0) != Codes.SQLITE_NULL) {
            double value = value_double(0);
            double distance = value - mean;
            count++;
            mean += distance / (double) count;
            squares += distance * (value - mean);
        }
    }

    @Override
    protected void xFinal() throws SQLException {
        long divisor = ofSample ? count - 1 : count;
        if (divisor > 0) {
            double variance = squares / (double) divisor;
            result(root ? Math.sqrt(variance) : variance);
        }
    }
}
