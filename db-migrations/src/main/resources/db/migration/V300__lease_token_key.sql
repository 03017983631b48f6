-- Makes the token a key column. FOR KEY SHARE then blocks a change of leader, but not a renewal (PostgreSQL manual,
-- 13.3.2), so failover steps do not wait for renewals to replicate.
alter table lease add constraint lease_token_key unique (name, token);
