package dev.corrosion.discovery.loadbalancer;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullUnmarked;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.CompletionContext;
import org.springframework.cloud.client.loadbalancer.LoadBalancerLifecycle;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.Response;

/** A lifecycle of the application, which notes how each call has ended. */
@NullUnmarked
final class ReportedCalls implements LoadBalancerLifecycle<Object, Object, ServiceInstance> {

    final List<CompletionContext.Status> ends = new CopyOnWriteArrayList<>();

    @Override
    public void onStart(Request<Object> request) {}

    @Override
    public void onStartRequest(Request<Object> request, Response<ServiceInstance> chosen) {}

    @Override
    public void onComplete(CompletionContext<Object, ServiceInstance, Object> call) {
        ends.add(call.status());
    }
}
