package dev.corrosion.benchmarks.simulation;

/**
 * Options of the simulation.
 *
 * @param nodes number of nodes
 * @param regions 19, 40 or the path of a file
 * @param loss probability of losing a message
 * @param crashes number of nodes that crash during the run
 * @param restarts number of nodes that crash during the run and restart
 * @param seed seed of the random number generator
 * @param changes number of changes, each committed by a different node
 * @param radius maximum radius in milliseconds of detected regions, 0 for no regions, or -1 for configured regions
 */
record SimulateOptions(
        int nodes, String regions, double loss, int crashes, int restarts, long seed, int changes, long radius) {}
