package dev.corrosion.postgres.type;

/** Writes the usual form of stored instants, such as 2026-03-01T08:30:00.500Z, without an object for each. */
final class InstantText {

    private static final String FORM = "0000-00-00T00:00:00";
    private static final int SECONDS_END = FORM.length();

    private InstantText() {}

    /** Returns false, and writes nothing, if the text has another form. */
    static boolean write(String text, PgBuffer out) {
        int end = text.length() - 1;
        if (end < SECONDS_END || text.charAt(end) != 'Z' || !isValid(text, end)) {
            return false;
        }
        while (end > SECONDS_END && (text.charAt(end - 1) == '0' || text.charAt(end - 1) == '.')) {
            end--;
        }
        for (int i = 0; i < end; i++) {
            out.writeByte(i == 10 ? ' ' : text.charAt(i));
        }
        out.writeByte('+').writeByte('0').writeByte('0');
        return true;
    }

    /** Leaves days after the 28th to the slower way, which knows the length of months. */
    private static boolean isValid(String text, int end) {
        for (int i = 0; i < end; i++) {
            char c = text.charAt(i);
            char form = i < SECONDS_END ? FORM.charAt(i) : i == SECONDS_END ? '.' : '0';
            if (form == '0' ? c < '0' || c > '9' : c != form) {
                return false;
            }
        }
        return number(text, 0) + number(text, 2) > 0
                && number(text, 5) >= 1
                && number(text, 5) <= 12
                && number(text, 8) >= 1
                && number(text, 8) <= 28
                && number(text, 11) < 24
                && number(text, 14) < 60
                && number(text, 17) < 60
                && end != SECONDS_END + 1;
    }

    private static int number(String text, int at) {
        return 10 * (text.charAt(at) - '0') + text.charAt(at + 1) - '0';
    }
}
