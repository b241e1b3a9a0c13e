package dev.corrosion.spring.internal;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.OpenTransaction;
import java.sql.SQLException;
import java.util.function.Supplier;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.util.ClassUtils;

/** Reports the conflict of a transaction with the exception that {@code JdbcClient} throws for it, so that one retry rule serves all calls. */
public final class ConcurrencyFailures {

    private ConcurrencyFailures() {}

    public static <T> T translated(Supplier<T> call) {
        try {
            return call.get();
        } catch (CorrosionException e) {
            if (e.getCause() instanceof SQLException cause
                    && OpenTransaction.SERIALIZATION_FAILURE.equals(cause.getSQLState())
                    && ClassUtils.isPresent(
                            "org.springframework.dao.CannotAcquireLockException",
                            ConcurrencyFailures.class.getClassLoader())) {
                throw SpringTx.failure(cause);
            }
            throw e;
        }
    }

    /** Loaded only with spring-tx. */
    private static final class SpringTx {

        static RuntimeException failure(SQLException cause) {
            return new CannotAcquireLockException(cause.getMessage(), cause);
        }
    }
}
