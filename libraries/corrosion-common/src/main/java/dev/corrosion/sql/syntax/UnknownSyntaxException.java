package dev.corrosion.sql.syntax;

/** A text has no syntax tree. The message completes "because ...". */
public final class UnknownSyntaxException extends Exception {

    private static final long serialVersionUID = 1;

    UnknownSyntaxException(String because) {
        super(because);
    }
}
