-- The tables and rules of join_network and leave_network. The server of the application has authenticated the node.
create table nodes (id bigint primary key, expires_at timestamptz, lifetime interval);
create table networks (id int primary key, join_rule text not null, enterprise bool not null, members_max int not null);
create table members (
  network int references networks,
  node bigint references nodes,
  role text not null,
  tags text[] not null default '{}',
  joined_at timestamptz not null default now(),
  primary key (network, node)
);
create index on members (node);
create table audit (
  number bigint generated always as identity primary key,
  at timestamptz not null default now(),
  actor bigint not null,
  action text not null,
  network int not null,
  node bigint not null
);

-- Only a network with a limit is locked, so joins of other networks do not wait for one another.
create function join_network(n int, who bigint) returns text language plpgsql as $$
declare
  found_network networks;
begin
  if not exists (select from nodes where id = who and (expires_at is null or expires_at > now())) then return 'node_not_found'; end if;
  select * into found_network from networks where id = n;
  if not found then return 'network_not_found'; end if;
  if found_network.join_rule <> 'open' then return 'invite_only'; end if;
  if found_network.members_max > 0 then
    perform from networks where id = n for no key update;
    if (select count(*) from members where network = n) >= found_network.members_max then return 'network_full'; end if;
  end if;
  insert into members (network, node, role) values (n, who, 'member') on conflict do nothing;
  if not found then return 'already_member'; end if;
  insert into audit (actor, action, network, node) values (who, 'network.joined', n, who);
  return 'ok';
end $$;

create function leave_network(n int, who bigint) returns text language plpgsql as $$
declare
  is_enterprise bool;
begin
  if not exists (select from nodes where id = who and (expires_at is null or expires_at > now())) then return 'node_not_found'; end if;
  select enterprise into is_enterprise from networks where id = n;
  if not found then return 'network_not_found'; end if;
  delete from members where network = n and node = who and not (is_enterprise and role = 'owner');
  if not found then
    return case when exists (select from members where network = n and node = who) then 'cannot_leave' else 'not_a_member' end;
  end if;
  insert into audit (actor, action, network, node) values (who, 'network.left', n, who);
  return 'ok';
end $$;
