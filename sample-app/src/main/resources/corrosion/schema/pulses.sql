-- Measurement of replication times: a node updates its row in pulses, and each node that receives it updates its row in answers.
CREATE TABLE pulses (
    -- @corrosion shared
    node TEXT NOT NULL PRIMARY KEY,
    pulse TEXT NOT NULL DEFAULT ''
);
CREATE TABLE answers (
    -- @corrosion shared
    origin TEXT NOT NULL,
    node TEXT NOT NULL,
    pulse TEXT NOT NULL DEFAULT '',
    PRIMARY KEY (origin, node)
);
