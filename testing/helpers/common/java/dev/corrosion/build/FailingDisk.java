package dev.corrosion.build;

import java.lang.reflect.Field;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;

/**
 * Makes SQLite refuse all writes of a running node, which the node treats like a full disk. Unlike a small file system, this needs
 * no privileges. It uses reflection, since every module compiles it.
 */
public final class FailingDisk {

    private FailingDisk() {}

    /** Fails the writes of a node or of an application's bean, until {@link #repair} or its restart. */
    public static void fail(Object node) {
        execute(node, "PRAGMA query_only = ON");
    }

    /** Lets the writes succeed again. */
    public static void repair(Object node) {
        execute(node, "PRAGMA query_only = OFF");
    }

    private static void execute(Object node, String sql) {
        Object open = node.getClass().getSimpleName().equals("CorrosionNode") ? node : field(node, "node");
        Object writer = field(field(field(open, "context"), "database"), "writer");
        try (Statement statement = ((Connection) field(writer, "connection")).createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Object field(Object owner, String name) {
        try {
            Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return Objects.requireNonNull(field.get(owner));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
