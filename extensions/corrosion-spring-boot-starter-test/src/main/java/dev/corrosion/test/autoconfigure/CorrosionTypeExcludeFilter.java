package dev.corrosion.test.autoconfigure;

import org.springframework.boot.test.context.filter.annotation.StandardAnnotationCustomizableTypeExcludeFilter;

/** Excludes components that are not included by {@link CorrosionTest}. */
final class CorrosionTypeExcludeFilter extends StandardAnnotationCustomizableTypeExcludeFilter<CorrosionTest> {

    CorrosionTypeExcludeFilter(Class<?> testClass) {
        super(testClass);
    }
}
