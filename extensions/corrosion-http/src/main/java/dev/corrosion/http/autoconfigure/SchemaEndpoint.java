package dev.corrosion.http.autoconfigure;

import dev.corrosion.SchemaException;
import dev.corrosion.SchemaPlan;
import dev.corrosion.http.ApiException;
import dev.corrosion.http.ApiExtension;
import dev.corrosion.http.ApiResponse;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.springframework.boot.json.JsonWriter;

/** {@code PUT /v1/schema/reload}: applies the schema files again. */
final class SchemaEndpoint implements ApiExtension {

    private static final String PATH = "/v1/schema/reload";
    private static final int OK = 200;

    private final Supplier<SchemaPlan> withNamed;
    private final Supplier<SchemaPlan> alone;

    /**
     * @param withNamed reloads this database and, if it is the global one, the named ones
     * @param alone reloads only this database, for {@code ?named=false}
     */
    SchemaEndpoint(Supplier<SchemaPlan> withNamed, Supplier<SchemaPlan> alone) {
        this.withNamed = withNamed;
        this.alone = alone;
    }

    @Override
    public List<String> roots() {
        return List.of(PATH);
    }

    @Override
    public boolean needsData(String method, String path) {
        return false;
    }

    @Override
    public ApiResponse answer(Call call) {
        call.require("PUT", PATH);
        call.permissions().requireWrite("*");
        Supplier<SchemaPlan> reloader = "false".equals(call.query().get("named")) ? alone : withNamed;
        try {
            List<String> steps = reloader.get().steps().stream()
                    .map(SchemaPlan.Step::description)
                    .toList();
            return ApiResponse.json(OK, JsonWriter.standard().writeToString(Map.of("steps", steps)));
        } catch (SchemaException e) {
            throw ApiException.badRequest(String.valueOf(e.getMessage()));
        }
    }
}
