-- The last failure of the rejoin command, until the node streams. Every instance shows it and accepts a retry.
create table rejoin_failure (
  node_id         uuid primary key references node (id) on delete cascade,
  cause           text not null,
  retry_requested boolean not null default false
);
