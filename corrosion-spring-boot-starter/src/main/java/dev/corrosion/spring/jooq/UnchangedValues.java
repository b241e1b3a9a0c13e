package dev.corrosion.spring.jooq;

import dev.corrosion.values.internal.ValueType;
import dev.corrosion.values.internal.ValueType.Kind;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import org.jooq.BindingGetResultSetContext;
import org.jooq.BindingSetStatementContext;
import org.jooq.Converter;
import org.jooq.Converters;
import org.jooq.DataType;
import org.jooq.ExecuteContext;
import org.jooq.ExecuteContext.BatchMode;
import org.jooq.Field;
import org.jooq.Param;
import org.jooq.impl.AbstractBinding;
import org.jooq.impl.DSL;
import org.jooq.impl.DefaultBinding;
import org.jooq.impl.SQLDataType;
import org.jooq.tools.reflect.Reflect;
import org.jspecify.annotations.Nullable;

/** Binding that passes a decimal or a time to the driver as an object, and leaves other values to the parameter's type. */
final class UnchangedValues extends AbstractBinding<Object, Object> {

    private static final long serialVersionUID = 1;

    private static final Set<Kind> KINDS = Set.of(Kind.BIG_NUMBER, Kind.TIME, Kind.TIME_PART, Kind.JDBC_TIME);

    private final DataType<?> type;

    private UnchangedValues(DataType<?> type) {
        this.type = type;
    }

    /** Gives this binding to the parameters of a statement that may need it. */
    static void replaceParameters(ExecuteContext context) {
        // jOOQ 3.19 has the methods "params", but only 3.20 declares them in the interface.
        Reflect methods = Reflect.on(context);
        Param<?>[] params = methods.call("params").get();
        boolean valuesFollow = context.batchMode() == BatchMode.SINGLE;
        if (valuesFollow && params.length == 0) {
            // Plain SQL does not tell its parameters. It has fewer than characters, and jOOQ ignores the rest.
            params = new Param<?>[Objects.requireNonNull(context.sql()).length()];
            Arrays.fill(params, replacement(DSL.val(null, SQLDataType.OTHER)));
        } else {
            params = params.clone();
            for (int i = 0; i < params.length; i++) {
                boolean needed = valuesFollow ? mayBeText(params[i]) : isBoundAsText(params[i].getValue());
                if (needed && hasDefaultBinding(params[i])) {
                    params[i] = replacement(params[i]);
                }
            }
        }
        methods.call("params", (Object) params);
    }

    /** A binding of the application decides the stored form by itself. A field with only a converter keeps jOOQ's. */
    static boolean hasDefaultBinding(Field<?> field) {
        return field.getBinding().getClass().getDeclaringClass() == DefaultBinding.class;
    }

    private static boolean mayBeText(Param<?> param) {
        return param.getType() == Object.class
                || KINDS.contains(ValueType.of(param.getType()).kind());
    }

    static boolean isBoundAsText(@Nullable Object value) {
        return value != null && KINDS.contains(ValueType.of(value.getClass()).kind());
    }

    private static Param<?> replacement(Param<?> param) {
        UnchangedValues binding = new UnchangedValues(param.getDataType());
        return DSL.val(param.getValue(), SQLDataType.OTHER.asConvertedDataType(binding));
    }

    @Override
    public Converter<Object, Object> converter() {
        return Converters.identity(Object.class);
    }

    @Override
    public void set(BindingSetStatementContext<Object> context) throws SQLException {
        set(context, DSL.val(context.value(), type));
    }

    private <T> void set(BindingSetStatementContext<Object> context, Param<T> param) throws SQLException {
        T value = param.getValue();
        // A converter of the application may store a time as a number, or a price in cents.
        Object stored = isBoundAsText(value) ? param.getConverter().to(value) : null;
        if (isBoundAsText(stored)) {
            context.statement().setObject(context.index(), stored);
        } else {
            param.getBinding().set(context.convert(Converter.to(param.getType(), Object.class, any -> value)));
        }
    }

    @Override
    public void get(BindingGetResultSetContext<Object> context) {
        throw new UnsupportedOperationException("A parameter is not read from a result");
    }
}
