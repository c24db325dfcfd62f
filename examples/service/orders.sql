CREATE TABLE orders (
  id text PRIMARY KEY,
  customer text NOT NULL,
  cents bigint NOT NULL CONSTRAINT plausible_total CHECK (cents < 100000000),
  placed timestamptz NOT NULL
);
