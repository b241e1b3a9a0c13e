package dev.corrosion;

/** A subscription cannot continue, because later changes have been dropped. Subscribe again for a new snapshot. */
public class SubscriptionLostException extends CorrosionException {

    private static final long serialVersionUID = 1;

    public SubscriptionLostException(String message) {
        super(message);
    }
}
