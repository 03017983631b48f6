-- A recovered group gets a new ID. It replaces the ownership markers that carry one of its earlier IDs.

alter table installation add column predecessors uuid[] not null default '{}';
