-- Whether the action is to evacuate the region. Earlier releases stated that only in its text.
alter table degradation add column evacuate boolean not null default false;

update degradation set evacuate = true where action like 'Evacuate%';
