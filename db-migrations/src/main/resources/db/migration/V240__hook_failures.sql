-- The error of each failed fence command or hook, by hook name. Every instance reads it.
alter table failover add column hook_failures jsonb;
