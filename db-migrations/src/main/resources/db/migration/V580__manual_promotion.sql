-- A node can be restricted to promotions that a user requests.
alter table node
  drop constraint node_promotion_check,
  add constraint node_promotion_check check (promotion in ('ALLOWED', 'MANUAL', 'NEVER'));
