package dev.corrosion.sample.orders;

import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClientFactory;
import org.springframework.cloud.openfeign.support.FeignHttpMessageConverters;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;

/** Enables OpenFeign clients in instances of the orders service. */
@Configuration(proxyBeanMethods = false)
@EnableFeignClients
@Profile("orders")
class OrdersConfiguration {

    /** OpenFeign 5.0.2 creates its converters in the first call, and other calls fail meanwhile. */
    @Bean
    SmartInitializingSingleton feignConverters(FeignClientFactory clients) {
        return () ->
                clients.getInstance("stock", FeignHttpMessageConverters.class).getConverters();
    }
}
