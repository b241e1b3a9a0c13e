package dev.corrosion.benchmarks.interfaces;

import dev.corrosion.spring.CorrosionTemplate;
import java.util.Objects;

/** The template, with rows as records, for a caller that blocks. */
record TemplateAccess(CorrosionTemplate template) implements Access {

    record Item(long id, long shelf, String name, double price, String note) {}

    @Override
    public int read(long id) {
        return template.queryOne(Item.class, BY_KEY, id).block() == null ? 0 : 1;
    }

    @Override
    public int page(long from) {
        return Objects.requireNonNull(
                        template.query(Item.class, PAGE, from).collectList().block())
                .size();
    }

    @Override
    public void write(double price, long... ids) {
        template.execute(ApiAccess.updates(price, ids)).block();
    }

    @Override
    public int firstResult(long shelf, long unused) {
        return Objects.requireNonNull(
                        template.live(Item.class, SHELF, shelf, unused).blockFirst())
                .size();
    }

    @Override
    public Watch watch(long shelf) throws Exception {
        return Access.watch(template.live(Item.class, SHELF, shelf, -1));
    }
}
