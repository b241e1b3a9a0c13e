-- The folder names the database. Only the instances of orders hold it, so no other service stores or receives carts.
CREATE TABLE carts (
    -- @corrosion latest-write-wins
    -- @corrosion expires-at valid_until
    customer TEXT NOT NULL,
    item TEXT NOT NULL,
    quantity INTEGER NOT NULL,
    valid_until TEXT NOT NULL,
    PRIMARY KEY (customer, item)
);
