package dev.corrosion.http.server;

import dev.corrosion.Corrosion;
import java.util.Random;

class NodeContractTests extends CorrosionContract {
    @Override
    Corrosion open() {
        return first.corrosion;
    }

    @Override
    void disturb(Random random) {}
}
