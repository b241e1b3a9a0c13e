package dev.corrosion.crdt;

/** Sizes of text in UTF-8. */
final class Utf8 {

    private Utf8() {}

    /** Returns the length in UTF-8 without encoding the text. */
    static int length(String text) {
        int length = 0;
        for (int i = 0, chars = text.length(); i < chars; i++) {
            char c = text.charAt(i);
            if (c < 0x80) {
                length += 1;
            } else if (c < 0x800 || Character.isSurrogate(c)) {
                length += 2; // two surrogates form one character of four bytes
            } else {
                length += 3;
            }
        }
        return length;
    }
}
