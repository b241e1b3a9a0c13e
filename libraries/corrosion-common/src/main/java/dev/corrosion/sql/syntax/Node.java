package dev.corrosion.sql.syntax;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** A node of the syntax tree. Immutable. */
public interface Node {

    Span span();

    /** Returns the nodes directly below this one, in the order of the text. */
    default List<Node> children() {
        return List.of();
    }

    /** Returns the nodes of a type in the order of the text, including this one and those in subqueries. */
    default <T extends Node> List<T> all(Class<T> type) {
        List<T> found = new ArrayList<>();
        Deque<Node> open = new ArrayDeque<>();
        for (Node node = this; node != null; node = open.poll()) {
            if (type.isInstance(node)) {
                found.add(type.cast(node));
            }
            List<Node> children = node.children();
            for (int i = children.size() - 1; i >= 0; i--) {
                open.push(children.get(i));
            }
        }
        return found;
    }

    /** Returns whether {@link #all} finds a node. */
    default boolean has(Class<? extends Node> type) {
        return !all(type).isEmpty();
    }
}
