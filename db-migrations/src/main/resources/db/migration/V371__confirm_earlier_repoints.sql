-- Earlier versions took a failover's intent to repoint a standby for the repoint itself. Those intents count as
-- confirmed, so that cascades created since then are kept.
insert into lost_standby (cluster_id, term, node_id, observer, token, intended_at, confirmed)
select distinct on (failover.cluster_id, step.node_id)
       failover.cluster_id, failover.term, step.node_id, step.observer, step.token, step.intended_at, true
from failover
join failover_step step on step.failover_id = failover.id
where step.step = 'REPOINT' and failover.state <> 'RUNNING'
order by failover.cluster_id, step.node_id, failover.term desc
on conflict (cluster_id, term, node_id) do update set confirmed = true;
