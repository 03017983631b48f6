-- Earlier releases kept the permissions on a deleted cluster, and a new cluster of that name would inherit them.
-- A permission may also be granted before its cluster exists. So it stays unless its holder was last edited before the deletion.
create view deleted_cluster as
  select payload ->> 'name' as name, max(at) as at
    from event
   where type = 'inventory.cluster_deleted'
     and not exists (select from cluster where cluster.name = event.payload ->> 'name')
   group by 1;

create function grants_without_deleted(grants text, edited_at timestamptz)
  returns text language sql stable
  return array_to_string(array(
    select one
      from unnest(string_to_array(grants, ' ')) with ordinality as listed (one, place)
     where not exists (select from deleted_cluster where name = split_part(one, ':', 2) and at > edited_at)
     order by place), ' ');

update person
   set grants = grants_without_deleted(grants, greatest(created_at,
         (select max(at) from event where type = 'access.person.changed' and payload ->> 'person' = person.name))),
       version = version + 1
 where grants like '%:%';

update api_key
   set grants = grants_without_deleted(grants, created_at), version = version + 1
 where grants like '%:%';

drop function grants_without_deleted;
drop view deleted_cluster;
