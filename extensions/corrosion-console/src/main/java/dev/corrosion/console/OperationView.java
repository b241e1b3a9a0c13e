package dev.corrosion.console;

import dev.corrosion.ActorId;
import dev.corrosion.Operations;
import dev.corrosion.http.ApiExtension.Call;
import java.util.Optional;

/** Operations of the node that an operator can start. */
final class OperationView {

    private OperationView() {}

    static Fields of(Operations.Started started) {
        return new Fields().with("started", started.started()).with("text", started.text());
    }

    /** Returns the member with which to run an operation, or nothing for any member. */
    static Optional<ActorId> member(Call call) {
        String id = Page.text(call, "member");
        return id.isEmpty() ? Optional.empty() : Optional.of(ActorId.parse(id));
    }
}
