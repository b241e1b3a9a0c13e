package dev.corrosion.browser;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Browser tab that records errors of the page. */
public final class Tab implements WebSocket.Listener, AutoCloseable {

    private static final int TIMEOUT_SECONDS = 30;
    private static final JsonMapper JSON = JsonMapper.shared();

    private final AtomicInteger ids = new AtomicInteger();
    private final Map<Integer, CompletableFuture<JsonNode>> calls = new ConcurrentHashMap<>();
    private final List<String> browserErrors = new CopyOnWriteArrayList<>();
    private final StringBuilder message = new StringBuilder();
    private final WebSocket socket;

    Tab(HttpClient http, URI address) {
        this.socket = http.newWebSocketBuilder().buildAsync(address, this).join();
        for (String domain : List.of("Page", "Runtime", "Log")) {
            call(domain + ".enable", Map.of());
        }
    }

    public void navigate(String address) {
        call("Page.navigate", Map.of("url", address));
    }

    /** Returns the value of an expression, or of the promise to which it evaluates. */
    public JsonNode evaluate(String expression) {
        JsonNode answer =
                call("Runtime.evaluate", Map.of("expression", expression, "awaitPromise", true, "returnByValue", true));
        if (answer.has("exceptionDetails")) {
            throw new IllegalStateException(expression + ": " + answer.get("exceptionDetails"));
        }
        return answer.get("result").path("value");
    }

    public boolean isTrue(String expression) {
        return evaluate("!!(" + expression + ")").asBoolean();
    }

    public String text(String selector) {
        return evaluate("document.querySelector(" + quoted(selector) + ")?.innerText ?? ''")
                .asString();
    }

    public void click(String selector) {
        evaluate("document.querySelector(" + quoted(selector) + ").click()");
    }

    public void press(String key, int code) {
        for (String type : List.of("keyDown", "keyUp")) {
            call(
                    "Input.dispatchKeyEvent",
                    Map.of("type", type, "key", key, "code", key, "windowsVirtualKeyCode", code));
        }
    }

    /** Presses Enter, which also clicks a button or submits a form. */
    public void pressEnter() {
        call(
                "Input.dispatchKeyEvent",
                Map.of("type", "keyDown", "key", "Enter", "text", "\r", "windowsVirtualKeyCode", 13));
        call("Input.dispatchKeyEvent", Map.of("type", "keyUp", "key", "Enter", "windowsVirtualKeyCode", 13));
    }

    public void focus(String selector) {
        evaluate("document.querySelector(" + quoted(selector) + ").focus()");
    }

    /** Replaces the text of a field as a person would, and leaves the focus there. */
    public void type(String selector, String text) {
        focus(selector);
        evaluate("document.activeElement.select()");
        call("Input.insertText", Map.of("text", text));
    }

    public void choose(String selector, String value) {
        evaluate("{ const list = document.querySelector(" + quoted(selector) + "); list.value = " + quoted(value)
                + "; list.dispatchEvent(new Event('change', { bubbles: true })); }");
    }

    public String value(String selector) {
        return evaluate("document.querySelector(" + quoted(selector) + ")?.value ?? ''")
                .asString();
    }

    /** Returns the texts of all elements that match. */
    public List<String> texts(String selector) {
        return evaluate("[...document.querySelectorAll(" + quoted(selector) + ")].map(e => e.textContent)")
                .valueStream()
                .map(JsonNode::asString)
                .toList();
    }

    /** Clicks as a person would. The count is 1 for a single click, and 2 for the second click of a double click. */
    public void clickWithMouse(String selector, int count) {
        JsonNode box = evaluate("{ const element = document.querySelector(" + quoted(selector)
                + "); element.scrollIntoView({ block: 'center' }); element.getBoundingClientRect().toJSON(); }");
        double x = box.get("x").asDouble() + box.get("width").asDouble() / 2;
        double y = box.get("y").asDouble() + box.get("height").asDouble() / 2;
        for (String type : List.of("mousePressed", "mouseReleased")) {
            call(
                    "Input.dispatchMouseEvent",
                    Map.of("type", type, "x", x, "y", y, "button", "left", "clickCount", count));
        }
    }

    /** Clicks twice, before the page can get an answer to the first click. */
    public void clickTwice(String selector) {
        evaluate("{ const element = document.querySelector(" + quoted(selector)
                + "); element.click(); element.click(); }");
    }

    public String address() {
        return evaluate("location.href").asString();
    }

    public void reload() {
        load(() -> call("Page.reload", Map.of()));
    }

    /** Does something that loads another document, and waits for that. */
    public void load(Runnable cause) {
        evaluate("window.isFormer = true");
        cause.run();
        // Evaluation fails while the browser changes the document.
        Awaitility.await()
                .ignoreExceptions()
                .until(() -> isTrue("!window.isFormer && document.readyState === 'complete'"));
    }

    public void saveDownloadsIn(Path directory) {
        call("Page.setDownloadBehavior", Map.of("behavior", "allow", "downloadPath", directory.toString()));
    }

    public void prefer(String colorScheme) {
        Map<String, String> scheme = Map.of("name", "prefers-color-scheme", "value", colorScheme);
        Map<String, String> motion = Map.of("name", "prefers-reduced-motion", "value", "reduce");
        call("Emulation.setEmulatedMedia", Map.of("features", List.of(scheme, motion)));
    }

    public void size(int width, int height) {
        call(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    }

    public void screenshot(Path file) {
        JsonNode answer = call("Page.captureScreenshot", Map.of("captureBeyondViewport", true));
        try {
            Files.write(file, Base64.getDecoder().decode(answer.get("data").asString()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs all rules of axe, including colour contrast, and returns its result with {@code violations} and {@code passes}. */
    public JsonNode checkAccessibility() {
        String path = "/META-INF/resources/webjars/axe-core/4.6.3/axe.min.js";
        try (InputStream script = Tab.class.getResourceAsStream(path)) {
            evaluate(new String(Objects.requireNonNull(script, path).readAllBytes(), StandardCharsets.UTF_8) + ";0");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return evaluate("axe.run(document)");
    }

    /** Returns console errors, uncaught exceptions and failed requests. */
    public List<String> browserErrors() {
        return List.copyOf(browserErrors);
    }

    /** Removes errors that contain a text and are expected by the test. */
    public void ignoreErrors(String text) {
        browserErrors.removeIf(error -> error.contains(text));
    }

    /** Quotes a text for use in an expression. */
    public static String quoted(String text) {
        return JSON.writeValueAsString(text);
    }

    /**
     * Closes the tab. An open tab would keep its streams, and a browser has six connections to a server for all tabs.
     */
    @Override
    public void close() {
        call("Page.close", Map.of());
        socket.abort();
    }

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket webSocket, CharSequence data, boolean last) {
        message.append(data);
        if (last) {
            JsonNode received = JSON.readTree(message.toString());
            message.setLength(0);
            receive(received);
        }
        webSocket.request(1);
        return null;
    }

    private void receive(JsonNode received) {
        CompletableFuture<JsonNode> call =
                received.has("id") ? calls.remove(received.get("id").asInt()) : null;
        if (call != null) {
            if (received.has("error")) {
                call.completeExceptionally(
                        new IllegalStateException(received.get("error").toString()));
            } else {
                call.complete(received.get("result"));
            }
            return;
        }
        JsonNode params = received.path("params");
        String method = received.path("method").asString("");
        boolean isError =
                switch (method) {
                    case "Runtime.exceptionThrown" -> true;
                    case "Runtime.consoleAPICalled" ->
                        params.path("type").asString("").equals("error");
                    case "Log.entryAdded" ->
                        params.path("entry").path("level").asString("").equals("error");
                    default -> false;
                };
        if (isError) {
            browserErrors.add(params.toString());
        }
    }

    private JsonNode call(String method, Map<String, ?> params) {
        int id = ids.incrementAndGet();
        CompletableFuture<JsonNode> answer = new CompletableFuture<>();
        calls.put(id, answer);
        socket.sendText(JSON.writeValueAsString(Map.of("id", id, "method", method, "params", params)), true)
                .join();
        return answer.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    }
}
