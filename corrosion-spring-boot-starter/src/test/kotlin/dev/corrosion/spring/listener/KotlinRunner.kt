package dev.corrosion.spring.listener

import org.springframework.boot.CommandLineRunner
import org.springframework.core.annotation.Order

/** A runner whose class and method are final, as they are in Kotlin by default. */
@Order(5)
internal class KotlinRunner(private val calls: OneTimeApplications.Calls) : CommandLineRunner {

    @OncePerCluster("kotlin")
    override fun run(vararg args: String) {
        calls.add("kotlin")
    }
}
