-- The tokens with which load balancers identify their polls derive from this value.
alter table installation add column poll_secret uuid not null default gen_random_uuid();
