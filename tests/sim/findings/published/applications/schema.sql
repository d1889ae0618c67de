create extension pgcrypto;
create table done (number int primary key);
create table accounts (id int primary key, balance int);
insert into accounts select generate_series(1, 20), 100;
