package dev.corrosion.docs;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.Yaml;

/** An object of a Kubernetes manifest. */
record KubernetesManifest(String kind, JsonObject content) {

    /** Beginning of the names of the classes that check the schemas. */
    private static final String MODELS = "io.kubernetes.client.openapi.models.V1";

    /** Reads all objects of a file. */
    static List<KubernetesManifest> read(Path file) {
        List<KubernetesManifest> manifests = new ArrayList<>();
        try {
            for (Object document : new Yaml().loadAll(Files.readString(file))) {
                JsonObject content = new Gson().toJsonTree(document).getAsJsonObject();
                manifests.add(new KubernetesManifest(content.get("kind").getAsString(), content));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return manifests;
    }

    /** Returns the first violation of the schema, such as a field that does not exist; null if there is none. */
    @Nullable String schemaViolation() {
        try {
            Class.forName(MODELS + kind)
                    .getMethod("validateJsonElement", JsonElement.class)
                    .invoke(null, content);
            return null;
        } catch (InvocationTargetException e) {
            return String.valueOf(e.getCause());
        } catch (ReflectiveOperationException e) {
            return "there is no kind " + kind;
        }
    }

    String name() {
        return text("metadata.name").findFirst().orElseThrow();
    }

    /** Returns the containers of its pods. */
    List<JsonObject> containers() {
        return at("spec.template.spec.containers")
                .map(JsonElement::getAsJsonObject)
                .toList();
    }

    /** Returns the texts at a path of names separated by dots. */
    Stream<String> text(String path) {
        return text(content, path);
    }

    static Stream<String> text(JsonObject from, String path) {
        return at(from, path).map(JsonElement::getAsString);
    }

    private Stream<JsonElement> at(String path) {
        return at(content, path);
    }

    /** Returns the elements at a path; those of arrays one by one. */
    static Stream<JsonElement> at(JsonObject from, String path) {
        Stream<JsonElement> found = Stream.of(from);
        for (String name : path.split("\\.", -1)) {
            found = found.filter(JsonElement::isJsonObject)
                    .map(element -> element.getAsJsonObject().get(name))
                    .filter(element -> element != null)
                    .flatMap(element -> element instanceof JsonArray array
                            ? StreamSupport.stream(array.spliterator(), false)
                            : Stream.of(element));
        }
        return found;
    }
}
