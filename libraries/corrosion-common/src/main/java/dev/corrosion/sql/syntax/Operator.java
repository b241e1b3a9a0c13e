package dev.corrosion.sql.syntax;

/** An operator between two expressions. Spellings with the same meaning, such as {@code IS DISTINCT FROM} and {@code IS NOT}, are one. */
public enum Operator {
    OR,
    AND,
    EQUAL,
    NOT_EQUAL,
    IS,
    IS_NOT,
    LESS,
    LESS_OR_EQUAL,
    GREATER,
    GREATER_OR_EQUAL,
    BIT_AND,
    BIT_OR,
    SHIFT_LEFT,
    SHIFT_RIGHT,
    ADD,
    SUBTRACT,
    MULTIPLY,
    DIVIDE,
    REMAINDER,
    CONCATENATE,
    /** {@code ->} */
    JSON_PART,
    /** {@code ->>} */
    JSON_VALUE
}
