package dev.corrosion.spring.oracle;

import jakarta.persistence.TemporalType;
import java.sql.Types;
import org.hibernate.dialect.PostgreSQLDialect;
import org.hibernate.engine.jdbc.dialect.spi.DialectResolutionInfo;
import org.hibernate.query.common.TemporalUnit;
import org.hibernate.query.sqm.IntervalType;
import org.jspecify.annotations.NullUnmarked;

/** Hibernate's dialect for PostgreSQL without its faults in calculations with times, which a node must not imitate. */
@NullUnmarked
@SuppressWarnings({"deprecation", "removal"}) // Hibernate's signatures have TemporalType
public final class MendedPostgresDialect extends PostgreSQLDialect {

    public MendedPostgresDialect(DialectResolutionInfo database) {
        super(database);
    }

    /** The original casts each sum to a timestamp without a zone, which moves an instant by the offset of the JVM. */
    @Override
    public String timestampaddPattern(TemporalUnit unit, TemporalType type, IntervalType interval) {
        return super.timestampaddPattern(unit, type, interval).replaceFirst("^cast(.*) as timestamp\\)$", "$1)");
    }

    /** The original rounds to seconds. */
    @Override
    protected String castType(int code) {
        return code == Types.TIME ? "time" : super.castType(code);
    }

    /** The original drops the years from a difference in months, and finds no months between timestamps. */
    @Override
    public String timestampdiffPattern(TemporalUnit unit, TemporalType from, TemporalType to) {
        String months = "trunc((extract(year from age(?3,?2))*12+extract(month from age(?3,?2)))/";
        return switch (unit) {
            case YEAR -> months + "12)";
            case QUARTER -> months + "3)";
            case MONTH -> months + "1)";
            default -> super.timestampdiffPattern(unit, from, to);
        };
    }
}
