package dev.corrosion.spring.autoconfigure.lifecycle;

import dev.corrosion.AcknowledgedWrite;
import dev.corrosion.Acknowledgement;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import dev.corrosion.internal.LocalCorrosion;
import dev.corrosion.spring.transaction.JoiningCalls;
import java.util.List;
import java.util.function.Consumer;

/** The SQL of the application, which joins the transaction of its thread. That of modules, such as a deregistration, does not. */
abstract class JoiningCorrosion implements LocalCorrosion {

    final JoiningCalls joining = new JoiningCalls(this);

    @Override
    public WriteResult write(Statement... statements) {
        return joining.write(joining.current(), statements);
    }

    @Override
    public AcknowledgedWrite write(Acknowledgement wanted, Statement... statements) {
        return joining.write(joining.current(), wanted, statements);
    }

    @Override
    public List<Row> query(Statement statement) {
        return joining.query(joining.current(), statement);
    }

    @Override
    public void forEachRow(Statement statement, Consumer<Row> action) {
        joining.forEachRow(joining.current(), statement, action);
    }
}
