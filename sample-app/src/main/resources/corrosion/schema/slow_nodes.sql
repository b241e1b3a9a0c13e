-- Nodes that delay their responses, to show how the load balancer reacts.
CREATE TABLE slow_nodes (
    -- @corrosion shared
    node TEXT NOT NULL PRIMARY KEY
);
