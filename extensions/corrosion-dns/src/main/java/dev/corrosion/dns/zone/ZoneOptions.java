package dev.corrosion.dns.zone;

import java.util.List;
import java.util.Locale;

/**
 * Options of the names and records.
 *
 * @param domain domain that has all names, such as {@code consul}; in lower case, without a dot at the end
 * @param datacenter label that names may contain before the domain, as in Consul; in lower case
 * @param ttl seconds for which clients may keep an answer
 * @param serverAddresses addresses of this DNS server, or an empty list if it has many
 */
public record ZoneOptions(String domain, String datacenter, int ttl, List<byte[]> serverAddresses) {

    /** @throws IllegalArgumentException if the domain is not valid in DNS */
    public ZoneOptions {
        domain = domain.toLowerCase(Locale.ROOT).replaceAll("^\\.|\\.$", "");
        datacenter = datacenter.toLowerCase(Locale.ROOT);
        if (RecordEncoder.name(domain).length == 0) {
            throw new IllegalArgumentException(
                    "'" + domain + "' is not a valid domain, such as consul or corrosion.internal");
        }
        serverAddresses = List.copyOf(serverAddresses);
    }
}
