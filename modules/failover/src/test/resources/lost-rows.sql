-- For diverged-trial.sh: changes whose WAL records do not show directly whether a row is new.
\if :replicated
  select format('create table %I (id int %s, note text); insert into %1$I select i, ''replicated'' from generate_series(1, 3) i',
    name || suffix, key)
  from unnest('{altered,converted,vacuumed,relocated,truncated,reloaded,swapped,updated,copied}'::text[]) name,
    (values ('', ''), ('_keyed', 'primary key')) variants (suffix, key) \gexec
  insert into altered values (3, 'replicated'), (null, null);
  create table parts (id int primary key, note text) partition by range (id);
  create table parts_low partition of parts for values from (0) to (100);
  create table parts_high partition of parts for values from (100) to (200);
  create table packed (like parts including all) partition by range (id);
  create table packed_low partition of packed for values from (0) to (100);
  create table packed_high partition of packed for values from (100) to (200);
  insert into parts values (1, 'replicated');
  insert into packed values (1, 'replicated');
  create table audit (entry json);
  create function audit() returns trigger language plpgsql as 'begin insert into audit values (to_json(new.id)); return new; end';
  create trigger audit before insert on parts_high for each row execute function audit();
  create table tree (id int generated always as identity primary key, parent int references tree, note text);
  create table "odd %s 'name'" (t json, l int, v int, id int, content text, n int generated always as (l + 1) stored);
  insert into "odd %s 'name'" values ('{}', 1, 1, 1, '$$');
\else
  select replace(statement, '#', suffix) from unnest('{"",_keyed}'::text[]) suffix, unnest(array[
    $$insert into altered# values (4, 'before')$$,
    $$alter table altered# alter id type bigint$$,
    $$insert into altered# values (5, 'after')$$,
    $$update altered# set note = note where id in (2, 4)$$,
    $$alter table converted# alter note type text using upper(note)$$,
    $$insert into converted# values (4, 'after')$$,
    $$insert into vacuumed# values (4, 'before')$$,
    $$vacuum full vacuumed#$$,
    $$insert into relocated# values (4, 'before')$$,
    $$alter table relocated# set tablespace elsewhere$$,
    $$truncate truncated#$$,
    $$insert into truncated# select i, 'replicated' from generate_series(1, 4) i$$,
    $$delete from reloaded#$$,
    $$insert into reloaded# select i, 'replicated' from generate_series(1, 4) i$$,
    $$create table staging as table swapped# union all values (4, 'new')$$,
    $$drop table swapped#; alter table staging rename to swapped#$$,
    $$insert into updated# select i, 'new' from generate_series(4, 400) i$$,
    $$update updated# set id = -id where id > 3$$,
    $$delete from updated# where id = -5$$,
    $$vacuum updated#$$,
    $$begin; savepoint s; update updated# set note = 'undone'; rollback to s; update updated# set note = 'last' where id < 0; commit$$,
    $$update updated# set note = 'replacement' where id = 1$$,
    $$copy copied# (id) from program 'seq 4 600'$$,
    $$update copied# set note = 'on a new page' where id = 600$$
  ]) with ordinality steps (statement, step) order by suffix, step \gexec
  insert into altered values (3, 'replicated');
  insert into updated values (3, 'replicated');
  insert into updated_keyed values (-4, ''), (4, 'new') on conflict (id) do update set note = 'upserted';
  update reloaded_keyed set note = 'replacement' where id = 1;
  update copied_keyed set note = 'on a replicated page' where id = 4;
  insert into parts select 2, string_agg(md5(i::text), '') from generate_series(1, 500) i;
  insert into parts values (3, 'moves twice');
  begin;
  update parts set id = id + 100;
  insert into parts values (150, 'new');
  commit;
  update parts set id = 4 where id = 103;
  update parts set note = note;
  update packed set id = 101;
  vacuum full packed;
  insert into tree (parent) values (null), (1);
  update tree set note = 'stored after its child' where id = 1;
  insert into "odd %s 'name'" values ('[]', 2, 2, 2, e'\n:x');
  alter table "odd %s 'name'" alter v type bigint;
\endif
