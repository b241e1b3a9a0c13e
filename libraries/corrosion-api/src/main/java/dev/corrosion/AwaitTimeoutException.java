package dev.corrosion;

/** A version was not applied here in time. It may still arrive. */
public class AwaitTimeoutException extends CorrosionException {

    public AwaitTimeoutException(String message) {
        super(message, null);
    }
}
