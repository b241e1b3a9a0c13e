package dev.corrosion.http;

import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.memory.HeapFullException;
import dev.corrosion.sql.binding.ParameterBinder;
import java.util.AbstractCollection;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A JSON array as the value of a parameter: its elements after IN, and elsewhere a BLOB or JSON text. */
final class ArrayParameter extends AbstractCollection<@Nullable Object> {

    private static final ParameterBinder BINDER = new ParameterBinder(value -> value, ArrayParameter::single);

    private final Object single;
    private final Supplier<List<@Nullable Object>> reader;
    private @Nullable List<@Nullable Object> elements;

    /** @param reader called only for IN, since the elements of a large BLOB would fill the heap */
    ArrayParameter(Object single, Supplier<List<@Nullable Object>> reader) {
        this.single = single;
        this.reader = reader;
    }

    /** Returns the statement without values of this class. */
    static Statement bind(Statement statement) {
        try {
            return BINDER.bind(statement);
        } catch (HeapFullException | ApiException e) {
            throw e;
        } catch (CorrosionException e) {
            // The text or the number of values is wrong. The route finds that too, and reports it in its own format.
            return ParameterBinder.map(statement, ArrayParameter::single);
        }
    }

    private static Object single(Object value) {
        return value instanceof ArrayParameter array ? array.single : value;
    }

    private List<@Nullable Object> elements() {
        if (elements == null) {
            elements = reader.get();
        }
        return elements;
    }

    @Override
    public Iterator<@Nullable Object> iterator() {
        return elements().iterator();
    }

    @Override
    public int size() {
        return elements().size();
    }
}
