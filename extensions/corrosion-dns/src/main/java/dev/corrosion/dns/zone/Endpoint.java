package dev.corrosion.dns.zone;

/**
 * Prepared records of an instance.
 *
 * @param service its SRV record
 * @param text its TXT record
 */
record Endpoint(Host host, Answer service, Answer text) {}
