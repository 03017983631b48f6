-- The latest result of each cluster's route command, so that every instance reports the same state.
-- routed: the command has succeeded for this primary, even if a repetition has failed since.
create table route_command (
  cluster_id   uuid primary key references cluster (id) on delete cascade,
  term         bigint not null,
  primary_node uuid not null,
  routed       boolean not null,
  error        text
);
