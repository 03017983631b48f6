alter table appointment add column overrides text[] not null default '{}';
