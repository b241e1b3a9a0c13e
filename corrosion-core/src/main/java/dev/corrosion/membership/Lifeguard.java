package dev.corrosion.membership;

/** Whether local health and recent refutations make a node more patient. Disabled only to measure their effect. */
enum Lifeguard {
    ON,
    OFF;

    boolean isOn() {
        return this == ON;
    }
}
