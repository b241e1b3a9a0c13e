package dev.corrosion.sql.syntax;

/** A text has no syntax tree. The message completes "because ...". */
public final class UnknownSyntaxException extends Exception {

    private static final long serialVersionUID = 1;

    static final String TOO_DEEP = "it is nested too deeply";

    UnknownSyntaxException(String because) {
        super(because);
    }

    /** Returns whether SQLite may accept the text as a query or a write. */
    public boolean isTooDeep() {
        return TOO_DEEP.equals(getMessage());
    }
}
