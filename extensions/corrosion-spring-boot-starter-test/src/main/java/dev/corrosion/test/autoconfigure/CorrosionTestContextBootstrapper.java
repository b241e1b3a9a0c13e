package dev.corrosion.test.autoconfigure;

import org.springframework.boot.test.autoconfigure.TestSliceTestContextBootstrapper;

/** Test context bootstrapper for {@link CorrosionTest}. */
final class CorrosionTestContextBootstrapper extends TestSliceTestContextBootstrapper<CorrosionTest> {}
