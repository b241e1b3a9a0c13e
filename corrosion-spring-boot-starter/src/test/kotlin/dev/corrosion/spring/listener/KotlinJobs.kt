package dev.corrosion.spring.listener

import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.yield
import org.springframework.scheduling.annotation.Scheduled

/** The part of [JobTable] that only Kotlin can express. */
internal class KotlinJobs(private val runs: JobTable.Runs) {

    @Scheduled(fixedDelay = 30_000)
    @OncePerCluster("suspend")
    suspend fun suspending() {
        yield()
        runs.add("suspend", 0)
    }

    @Scheduled(fixedRate = 30_000) @OncePerCluster("flow") internal fun flowing() = flow { emit(runs.add("flow", 0)) }
}
