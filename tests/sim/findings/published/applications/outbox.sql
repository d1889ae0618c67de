create table outbox (number int primary key);
create table done (number int primary key);
create publication outbox for table outbox;
select pg_create_logical_replication_slot('worker', 'pgoutput');
