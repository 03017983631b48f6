-- The audit log finds an actor in any letter case. The old index is dropped last, because that blocks readers.
create index event_audit_lower_actor on event (lower(actor_name), at, position)
  where actor_kind in ('person', 'key') or stream = 'access';

drop index event_audit_actor;
