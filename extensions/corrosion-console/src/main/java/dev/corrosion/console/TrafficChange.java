package dev.corrosion.console;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.client.traffic.LikelyMistake;
import dev.corrosion.client.traffic.Target;
import dev.corrosion.client.traffic.Target.Instance;
import dev.corrosion.client.traffic.TrafficControl;
import dev.corrosion.client.traffic.TrafficRule;
import dev.corrosion.http.ApiException;
import dev.corrosion.http.ApiExtension.Call;
import java.util.List;
import java.util.stream.Stream;

/** {@code traffic}: drains, weights or resumes. Answers with what is {@code done}, or with a {@code doubt} that {@code force} overrides. */
record TrafficChange(Corrosion corrosion) {

    /** Parameters: {@code action}; the ID of a {@code row} in the list of instances, or the fields of the form; {@code force}. */
    Fields answer(Call call) {
        String row = Page.text(call, "row");
        String time = Page.text(call, "for").isEmpty() ? null : Page.text(call, "for");
        boolean force = Page.text(call, "force").equals("true");
        try {
            List<Instance> all = Instance.read(corrosion);
            Target target = row.isEmpty() ? ofForm(call, all) : Target.only(row, all);
            TrafficControl control = new TrafficControl(corrosion, target, "console", Page.text(call, "reason"));
            String done =
                    switch (Page.text(call, "action")) {
                        case "Resume" -> row.isEmpty() ? control.resume() : control.endDrains(force);
                        case "Drain" -> control.drain(time, force);
                        default -> control.set(Page.text(call, "share"), time, force);
                    };
            return new Fields().with("done", done);
        } catch (LikelyMistake e) {
            return new Fields().with("doubt", e.reason());
        } catch (CorrosionException e) {
            throw ApiException.badRequest(String.valueOf(e.getMessage()));
        }
    }

    /** People name an instance by its node too, and a service without its namespace, since the lists show them so. */
    private Target ofForm(Call call, List<Instance> all) {
        Target typed = Target.of(kind -> Page.text(call, kind));
        List<Target> known = Stream.concat(
                        all.stream().map(Instance::names),
                        TrafficRule.read(corrosion).stream().map(TrafficRule::target))
                .toList();
        String namespace = typed.namespace().isEmpty() ? namespaceOf(typed.service(), known) : typed.namespace();
        boolean isNode = typed.machine().isEmpty()
                && known.stream().noneMatch(one -> one.instance().equals(typed.instance()))
                && known.stream().anyMatch(one -> one.machine().equals(typed.instance()));
        if (isNode) {
            return new Target(namespace, typed.service(), "", typed.instance(), typed.version());
        }
        // A whole ID with its suffix means that one instance.
        String key = Page.text(call, "instance");
        Target named = all.stream().anyMatch(one -> one.key().equals(key)) ? Target.only(key, all) : typed;
        String machine = typed.machine().isEmpty() ? named.machine() : typed.machine();
        return new Target(namespace, typed.service(), named.instance(), machine, typed.version());
    }

    private static String namespaceOf(String service, List<Target> known) {
        List<String> found = known.stream()
                .filter(one -> one.service().equals(service))
                .map(Target::namespace)
                .distinct()
                .sorted()
                .toList();
        if (found.size() > 1) {
            throw ApiException.badRequest(
                    "service " + service + " is in several namespaces; enter one of " + String.join(", ", found));
        }
        return found.isEmpty() ? "default" : found.get(0);
    }
}
