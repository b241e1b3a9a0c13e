package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.CorrosionException;

/** Thrown if an application without a name is to be registered. */
final class MissingServiceNameException extends CorrosionException {

    MissingServiceNameException() {
        super("The service has no name; set spring.application.name or corrosion.discovery.service-name");
    }
}
