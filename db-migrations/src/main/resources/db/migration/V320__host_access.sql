-- The installation's SSH key, which all instances share. It is created on first use.
create table ssh_key (
  id          uuid primary key,
  public_key  text not null,
  sealed_key  bytea not null
);

-- How to reach the host script of a node. It holds no command line.
create table host_access (
  node_id    uuid primary key references node (id) on delete cascade,
  ssh_user   text not null,
  ssh_port   integer not null,
  host_keys  text not null,
  updated_at timestamptz not null default clock_timestamp()
);
