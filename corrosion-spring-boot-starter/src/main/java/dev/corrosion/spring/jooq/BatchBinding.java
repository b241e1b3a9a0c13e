package dev.corrosion.spring.jooq;

import java.sql.SQLException;
import org.jooq.BindContext;
import org.jooq.ExecuteContext;
import org.jooq.ExecuteContext.BatchMode;
import org.jooq.Param;
import org.jooq.VisitContext;
import org.jooq.VisitListener;
import org.jooq.exception.DataAccessException;

/** Does the work of {@link ValueBinding} for the bind values of a batch, which jOOQ shows to no execute listener. */
public final class BatchBinding implements VisitListener {

    /** Creates a listener for {@code Configuration.setAppending(VisitListener...)}. */
    public BatchBinding() {}

    @Override
    public void visitEnd(VisitContext visit) {
        if (visit.context() instanceof BindContext binding && visit.queryPart() instanceof Param<?> param) {
            ExecuteContext context = binding.executeContext();
            Object value = param.getValue();
            try {
                if (context != null
                        && context.batchMode() == BatchMode.SINGLE
                        && value != null
                        && ValueBinding.isBoundAsText(value.getClass())
                        // A converter of the application may store a time as a number or a text of its own.
                        && ValueBinding.isBoundAsText(param.getConverter().fromType())
                        && ValueBinding.isNode(context)) {
                    context.statement().setObject(binding.peekIndex() - 1, value);
                }
            } catch (SQLException e) {
                throw new DataAccessException("Failed to bind the parameters: " + e.getMessage(), e);
            }
        }
    }
}
