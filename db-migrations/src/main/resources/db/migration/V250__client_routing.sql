-- The poolers and DNS names of a cluster, and their secrets, encrypted for the cluster's id.
alter table cluster
  add column client_routing jsonb,
  add column client_secrets bytea;

-- Lets the next leader instance resume a pooler, or drop its connections to a former primary.
create table pooler_route (
  cluster_id   uuid not null references cluster (id) on delete cascade,
  pooler       text not null,
  -- The node that the pooler's server connections were opened to.
  primary_node uuid not null,
  -- Written before PAUSE or KILL, and emptied after RESUME.
  paused       text[] not null,
  primary key (cluster_id, pooler)
);
