-- Inserts the rows of pg_temp.lost_rows that the table lacks, and sets aside those that conflict.
DO $$
DECLARE
  path text := pg_catalog.current_setting('search_path');
  target regclass := pg_catalog.current_setting('failover.target');
  target_ancestry oid[];
  side_table text;
  columns text;
  lost_row text;
  current_row text;
  same_key text;
  checks text[] := '{}';
  reference_checks text[] := '{}';
  skip_present text;
  insertion text;
  statement text;
  item record;
  highest numeric;
  found_rows bigint;
  repeat boolean := true;
  total bigint;
  inserted bigint;
  set_aside bigint;
BEGIN
  SET LOCAL search_path = pg_catalog;
  SELECT t.ancestry, t.side_table INTO STRICT target_ancestry, side_table FROM pg_temp.lost_tables t WHERE id = target;
  IF to_regclass(side_table) IS NOT NULL THEN
    RAISE NOTICE 'No rows were inserted into %, because this file was already applied and has created %.', target, side_table;
    PERFORM set_config('search_path', path, true);
    RETURN;
  END IF;
  ANALYZE pg_temp.lost_rows;
  SELECT count(*) INTO total FROM pg_temp.lost_rows;

  -- Rows are compared as text, because some types, such as json, have no equality operator.
  SELECT string_agg(format('%I', attname), ',' ORDER BY attnum),
         'ROW(' || string_agg(format('l.%I', attname), ',' ORDER BY attnum) || ')::text',
         'ROW(' || string_agg(format('t.%I', attname), ',' ORDER BY attnum) || ')::text'
    INTO columns, lost_row, current_row
    FROM pg_attribute WHERE attrelid = 'pg_temp.lost_rows'::regclass AND attnum > 3;
  SELECT string_agg(format('t.%1$I = l.%1$I', attname), ' AND ') INTO same_key
    FROM pg_constraint JOIN pg_attribute ON attrelid = conrelid AND attnum = ANY (conkey)
    WHERE conrelid = target AND contype = 'p' HAVING bool_and(attgenerated = '');

  IF same_key IS NOT NULL THEN
    checks := ARRAY[format('UPDATE pg_temp.lost_rows l SET lost_reason = %L FROM ONLY %s t WHERE %s AND %s <> %s',
      'its key exists with other values', target, same_key, current_row, lost_row)];
  ELSIF EXISTS (SELECT FROM pg_temp.lost_rows WHERE lost_origin <> 'INSERTED') THEN
    -- Without a key, any row of the table that is not listed here could be another version of one that is.
    checks := ARRAY[
      format('UPDATE pg_temp.lost_rows SET lost_reason = %L WHERE lost_origin = ''UNKNOWN'' AND EXISTS (
        SELECT %s FROM ONLY %s t EXCEPT ALL SELECT %s FROM pg_temp.lost_rows l WHERE lost_origin <> ''INSERTED'')',
        'the table may have another version of it', current_row, target, lost_row),
      format('DELETE FROM pg_temp.lost_rows WHERE ctid IN (SELECT id
        FROM (SELECT ctid, %1$s, row_number() OVER (PARTITION BY %1$s ORDER BY lost_reason NULLS LAST)
              FROM pg_temp.lost_rows l WHERE lost_origin <> ''INSERTED'') l (id, content, n)
        JOIN (SELECT %2$s, count(*) FROM ONLY %3$s t GROUP BY 1) t (content, copies) USING (content) WHERE n <= copies)',
        lost_row, current_row, target)];
  END IF;

  -- A row that references a conflicting key would belong to the wrong parent.
  FOR item IN
    SELECT t.id::regclass AS parent, CASE WHEN t.id = target THEN 'pg_temp.lost_rows' ELSE t.side_table END AS parent_rows,
           (SELECT string_agg(format('l.%I = p.%I', c.attname, p.attname), ' AND ')
            FROM unnest(conkey, confkey) k (child, parent)
              JOIN pg_attribute c ON c.attrelid = conrelid AND c.attnum = k.child
              JOIN pg_attribute p ON p.attrelid = confrelid AND p.attnum = k.parent) AS condition
    FROM pg_constraint JOIN pg_temp.lost_tables t ON confrelid = ANY (t.ancestry)
    WHERE conrelid = target AND contype = 'f'
  LOOP
    IF to_regclass(item.parent_rows) IS NOT NULL THEN
      reference_checks := reference_checks || format(
        'UPDATE pg_temp.lost_rows l SET lost_reason = %L WHERE lost_reason IS NULL
           AND EXISTS (SELECT FROM %s p WHERE p.lost_reason IS NOT NULL AND %s)',
        format('it references a row of %s that was set aside', item.parent), item.parent_rows, item.condition);
    ELSIF total > 0 AND current_setting('failover.check_order', true) IS DISTINCT FROM 'off' THEN
      RAISE 'Nothing was restored, because % references %, which has lost rows too. Apply the file of that table first.', target, item.parent
        USING HINT = 'If the tables reference each other, or you do not want those rows, check the references yourself and set PGOPTIONS=--failover.check_order=off.';
    END IF;
  END LOOP;

  -- A sequence must not hand out a restored key later.
  FOR item IN
    SELECT DISTINCT attname, seqrelid::regclass AS sequence, seqincrement, seqmin, seqmax, seqcache
    FROM pg_attribute LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
      JOIN pg_sequence ON pg_get_expr(adbin, adrelid) = format('nextval(%L::regclass)', seqrelid::regclass)
        OR seqrelid IN (SELECT objid FROM pg_depend
          WHERE classid = 'pg_class'::regclass AND refobjid = attrelid AND refobjsubid = attnum AND deptype = 'i')
    WHERE attrelid = ANY (target_ancestry) AND atttypid = ANY ('{smallint,integer,bigint,numeric}'::regtype[])
      AND attname IN (SELECT attname FROM pg_attribute WHERE attrelid = 'pg_temp.lost_rows'::regclass)
  LOOP
    EXECUTE format('SELECT %s(%2$I) FROM pg_temp.lost_rows WHERE %2$I BETWEEN $1 AND $2',
      CASE WHEN item.seqincrement > 0 THEN 'max' ELSE 'min' END, item.attname) INTO highest USING item.seqmin, item.seqmax;
    statement := format('FROM %s WHERE ($1 - last_value) / $2 > 0 OR $1 = last_value AND NOT is_called', item.sequence);
    EXECUTE 'SELECT count(*) ' || statement INTO found_rows USING highest, item.seqincrement;
    IF found_rows > 0 OR item.seqcache > 1 THEN
      -- This changes nothing, but holds back nextval() until the commit, and discards the values that sessions have cached.
      EXECUTE format('ALTER SEQUENCE %s INCREMENT BY %s', item.sequence, item.seqincrement);
      EXECUTE 'SELECT setval($3, (last_value + ceil(($1 - last_value) / $2) * $2)::bigint) ' || statement
        USING highest, item.seqincrement, item.sequence;
    END IF;
  END LOOP;

  insertion := format('INSERT INTO %1$s AS t (%2$s) OVERRIDING SYSTEM VALUE SELECT %2$s FROM pg_temp.lost_rows WHERE lost_reason IS NULL',
    target, columns);
  -- ON CONFLICT works with neither rules nor deferrable constraints. A violation then fails the file.
  IF NOT EXISTS (SELECT FROM pg_rewrite WHERE ev_class = target)
      AND NOT EXISTS (SELECT FROM pg_constraint WHERE conrelid = target AND contype IN ('p', 'u', 'x') AND condeferrable) THEN
    insertion := format('WITH inserted (content) AS (%s ON CONFLICT DO NOTHING RETURNING %s)
      UPDATE pg_temp.lost_rows l SET lost_reason = %L
      WHERE lost_reason IS NULL AND NOT EXISTS (SELECT FROM inserted i WHERE i.content = %s)',
      insertion, current_row, 'it violates a unique or exclusion constraint', lost_row);
  END IF;
  skip_present := format('DELETE FROM pg_temp.lost_rows l USING ONLY %s t WHERE l.lost_reason IS NULL AND %s', target, same_key);

  -- The table's types, constraints and indexes may need the session's search path.
  PERFORM set_config('search_path', path, true);
  FOREACH statement IN ARRAY checks LOOP
    EXECUTE statement;
  END LOOP;
  WHILE repeat LOOP
    repeat := false;
    FOREACH statement IN ARRAY reference_checks LOOP
      EXECUTE statement;
      GET DIAGNOSTICS found_rows = ROW_COUNT;
      repeat := repeat OR found_rows > 0;
    END LOOP;
  END LOOP;
  IF same_key IS NOT NULL THEN
    EXECUTE skip_present;
  END IF;
  EXECUTE insertion;
  SET LOCAL search_path = pg_catalog;

  SELECT count(*) - count(lost_reason), count(lost_reason) INTO inserted, set_aside FROM pg_temp.lost_rows;
  RAISE NOTICE '%: % inserted, % already present, % set aside.', target, inserted, total - inserted - set_aside, set_aside;
  -- Even an empty one shows that this file was applied, to the files of referencing tables and to a second run.
  IF set_aside > 0 OR same_key IS NULL OR EXISTS (SELECT FROM pg_constraint JOIN pg_temp.lost_tables ON id = conrelid
      WHERE contype = 'f' AND confrelid = ANY (target_ancestry) AND id <> target) THEN
    EXECUTE format('CREATE TABLE %s AS SELECT lost_xid, lost_reason, %s FROM pg_temp.lost_rows WITH NO DATA', side_table, columns);
    -- Default privileges must not reveal the rows to other roles.
    FOR item IN SELECT DISTINCT grantee FROM pg_class, aclexplode(relacl) WHERE oid = side_table::regclass AND grantee <> relowner LOOP
      EXECUTE format('REVOKE ALL ON %s FROM %s', side_table, CASE item.grantee WHEN 0 THEN 'PUBLIC' ELSE item.grantee::regrole::text END);
    END LOOP;
    -- A subscriber that lacks the table would stop at its first row.
    IF EXISTS (SELECT FROM pg_publication_tables WHERE format('%I.%I', schemaname, tablename) = side_table) THEN
      EXECUTE format('ALTER TABLE %s SET UNLOGGED', side_table);
    END IF;
    EXECUTE format('INSERT INTO %s SELECT lost_xid, lost_reason, %s FROM pg_temp.lost_rows WHERE lost_reason IS NOT NULL', side_table, columns);
    IF set_aside > 0 THEN
      RAISE WARNING 'Rows were set aside in %. Review them, and drop that table after you have applied all files.', side_table;
    ELSE
      RAISE NOTICE 'The empty table % records that this file was applied. Drop it after you have applied all files.', side_table;
    END IF;
  END IF;
  PERFORM set_config('search_path', path, true);
END $$;
