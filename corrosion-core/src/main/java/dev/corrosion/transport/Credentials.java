package dev.corrosion.transport;

import dev.corrosion.ActorId;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Attributes of a node in its certificate.
 *
 * @param actor actor to which the certificate was issued; null if it does not name one
 * @param tags tags for write rules
 */
public record Credentials(@Nullable ActorId actor, Set<String> tags) {

    public Credentials {
        tags = Set.copyOf(tags);
    }

    /** Returns credentials that consist of the actor only. */
    public static Credentials of(ActorId actor) {
        return new Credentials(actor, Set.of());
    }
}
