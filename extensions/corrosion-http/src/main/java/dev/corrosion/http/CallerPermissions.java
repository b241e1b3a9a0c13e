package dev.corrosion.http;

import dev.corrosion.internal.access.Caller;
import dev.corrosion.internal.access.Scope;

/** Permissions of a client, as extensions see them. */
record CallerPermissions(Caller caller) implements ApiExtension.Permissions {

    @Override
    public void requireRead(String table) {
        ApiException.check(() -> caller.require(Scope.READ, table));
    }

    @Override
    public void requireWrite(String table) {
        ApiException.check(() -> caller.require(Scope.WRITE, table));
    }
}
