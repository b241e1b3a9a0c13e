package dev.corrosion.query.plan;

/** Plan that executes the whole query again. */
public record RerunPlan(String because) implements Plan {

    @Override
    public int tier() {
        return 4;
    }

    @Override
    public String reason() {
        return "it runs again as a whole when something that it reads has changed, because " + because;
    }
}
