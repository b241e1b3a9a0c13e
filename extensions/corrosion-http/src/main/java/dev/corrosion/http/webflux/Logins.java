package dev.corrosion.http.webflux;

import java.security.Principal;
import org.jspecify.annotations.Nullable;
import org.springframework.security.authentication.AuthenticationTrustResolver;
import org.springframework.security.authentication.AuthenticationTrustResolverImpl;
import org.springframework.security.core.Authentication;

/** Tells operators from other clients. Loaded only in applications that have Spring Security. */
public final class Logins {

    private static final AuthenticationTrustResolver TRUST = new AuthenticationTrustResolverImpl();

    private Logins() {}

    /** Returns whether the application has authenticated a user with an authority. That its filters have let the request pass says nothing. */
    public static boolean hasAuthority(@Nullable Principal user, String authority) {
        return user instanceof Authentication known
                && TRUST.isAuthenticated(known)
                && known.getAuthorities().stream().anyMatch(granted -> authority.equals(granted.getAuthority()));
    }
}
