package dev.corrosion;

/** Too many tasks wait for the database. Nothing was written; retry later. */
public class OverloadedException extends CorrosionException {

    public OverloadedException(String message) {
        super(message);
    }
}
