package dev.corrosion;

/** A subscriber was too slow, and changes that it has not received were dropped. It may subscribe again. */
public class SubscriptionLagException extends CorrosionException {

    private static final long serialVersionUID = 1;

    public SubscriptionLagException(String message) {
        super(message);
    }
}
