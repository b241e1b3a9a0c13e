package dev.corrosion.benchmarks.support;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Serves the requests of the benchmark in a process that it has started. Requests are lines on the standard input, responses are
 * lines on the standard output, in the same order. A separate thread handles the requests, so that the end of the input is
 * detected at once. The requests {@code clock}, {@code heap} and {@code cpu} are handled here: they return {@link System#nanoTime},
 * the used heap, and the CPU time in nanoseconds.
 */
public final class Answers {

    /** Handler of requests. */
    @FunctionalInterface
    public interface Answerer {
        String answer(String question, List<String> words) throws Exception;
    }

    private Answers() {}

    /** Handles requests until the input ends, and then terminates the process. */
    public static void give(Answerer answerer) throws IOException {
        PrintStream out = System.out;
        // Other output must not be taken for a response.
        System.setOut(System.err);
        ExecutorService worker = Executors.newSingleThreadExecutor();
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                List<String> words = List.of(line.split(" ", -1));
                worker.execute(() -> answer(answerer, words, out));
            }
        }
        // No orderly shutdown, since the files are about to be deleted.
        Runtime.getRuntime().halt(0);
    }

    private static void answer(Answerer answerer, List<String> words, PrintStream out) {
        String answer;
        try {
            answer = switch (words.get(0)) {
                case "clock" -> Long.toString(System.nanoTime());
                case "heap" -> Long.toString(Usage.heapAfterCollection());
                case "cpu" -> Long.toString(Usage.now(Map.of()).cpuNanos());
                default -> answerer.answer(words.get(0), words.subList(1, words.size()));
            };
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            answer = NodeProcess.FAILURE + "interrupted";
        } catch (Exception e) {
            e.printStackTrace();
            answer = NodeProcess.FAILURE + String.join(" ", words) + ": " + e;
        }
        out.println(NodeProcess.ANSWER + answer);
        out.flush();
    }
}
