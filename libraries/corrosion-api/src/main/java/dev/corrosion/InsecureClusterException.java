package dev.corrosion;

/** Other machines could reach the node without proof of membership, so it refuses to start. */
public class InsecureClusterException extends CorrosionException {

    public InsecureClusterException(String message) {
        super(message);
    }
}
