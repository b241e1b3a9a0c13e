package dev.corrosion.benchmarks.cost;

import picocli.CommandLine.Option;

/** Options of the benchmark of costs. */
final class CostOptions {

    @Option(
            names = "--baseline",
            paramLabel = "JAR",
            description = "corrosion-core of another build, measured by turns")
    String baseline = "";

    @Option(names = "--rounds", paramLabel = "1..100", description = "clusters of each build")
    int rounds = 3;

    @Option(names = "--seconds", paramLabel = "1..3600", description = "duration of each measurement")
    int seconds = 30;

    @Option(
            names = "--warm-up",
            paramLabel = "0..3600",
            description =
                    "seconds with 1000 writes each, after which idle, writer and receiver are measured again; 0: only in young processes")
    int warmUp = 30;

    @Option(names = "--rows", paramLabel = "0..10000000", description = "rows written at once, 1000 in a transaction")
    int rows = 100_000;

    @Option(names = "--rates", description = "writes per second, separated by spaces")
    String rates = "20 200";

    @Option(names = "--jvm", description = "JVM options of the processes, separated by spaces")
    String jvm = "-Xmx256m";
}
