package dev.corrosion.sql.syntax;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Makes the result of {@link Node#children}. */
final class Children {

    private Children() {}

    /** @param parts nodes, lists of nodes, and null for the clauses that are absent */
    static List<Node> of(@Nullable Object... parts) {
        List<Node> children = new ArrayList<>();
        for (Object part : parts) {
            if (part instanceof List<?> list) {
                for (Object item : list) {
                    children.add((Node) item);
                }
            } else if (part != null) {
                children.add((Node) part);
            }
        }
        return children;
    }
}
