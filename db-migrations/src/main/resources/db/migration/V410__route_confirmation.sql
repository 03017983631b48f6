-- An instance whose test of the client address fails asks here whether another instance reaches the primary through it.
create table route_confirmation (
  cluster_id   uuid not null references cluster (id) on delete cascade,
  primary_node uuid not null,
  requested_at timestamptz not null default now(),
  confirmed_by text,
  confirmed_at timestamptz,
  primary key (cluster_id, primary_node)
);
