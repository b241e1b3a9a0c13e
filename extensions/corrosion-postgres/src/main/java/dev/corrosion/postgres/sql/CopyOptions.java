package dev.corrosion.postgres.sql;

/**
 * Format of the rows of a COPY statement.
 *
 * @param format format of the rows
 * @param header whether the first line has the names of the columns
 * @param delimiter character between columns
 * @param nullText text for null
 * @param quote character around values, only for CSV
 * @param escape character before a quote in a value, only for CSV
 */
public record CopyOptions(Format format, boolean header, char delimiter, String nullText, char quote, char escape) {

    /** Formats of rows. */
    public enum Format {
        TEXT,
        CSV,
        BINARY
    }
}
