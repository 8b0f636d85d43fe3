// Short excerpts, as people paste them from a manual or a terminal.

import { expect, it } from 'vitest';
import { imported } from '../cli/import/crossing.fixture.ts';

it('reads the rows of nacos-sync without their tables', () => {
  const { copiesOf, registry } = imported(`
INSERT INTO \`cluster\` (\`id\`,\`cluster_id\`,\`cluster_name\`,\`cluster_type\`,\`connect_key_list\`,\`user_name\`,\`password\`,\`namespace\`,\`cluster_level\`) VALUES
(1,'7c1e','old','EUREKA','[\\"10.1.0.5:8761/eureka\\"]',NULL,NULL,NULL,0),
(2,'b94d','new','NACOS','[\\"10.1.0.6:8848\\",\\"10.1.0.7:8848\\"]','mover','s3cret','prod',0);
INSERT INTO \`task\` (\`id\`,\`dest_cluster_id\`,\`group_name\`,\`name_space\`,\`operation_id\`,\`service_name\`,\`source_cluster_id\`,\`task_id\`,\`task_status\`,\`version\`,\`worker_ip\`,\`status\`) VALUES
(1,'b94d','SHOP',NULL,'op1','orders','7c1e','t1','SYNC',NULL,'10.1.0.9',NULL),
(2,'7c1e','',NULL,'op2','prices','b94d','t2','DELETE',NULL,'10.1.0.9',NULL);
`);
  expect(copiesOf('old', 'orders')).toEqual(['new: SHOP/orders']);
  expect(copiesOf('new', 'prices')).toEqual([]);
  expect(registry('new').credentials).toEqual({ account: 'mover', password: 's3cret' });
});

it('reads two answers of nacos-sync that follow each other', () => {
  const { sites, notes } = imported(`
{ "success": true, "totalPage": 1, "totalSize": 1, "currentSize": 1, "clusterModels": [
  { "clusterId": "b94d", "clusterName": "new", "clusterType": "NACOS", "connectKeyList": "[\\"10.1.0.6:8848\\"]", "namespace": "prod", "userName": "mover" } ] }
{ "success": true, "totalPage": 1, "totalSize": 1, "currentSize": 1, "taskModels": [
  { "taskId": "t1", "sourceClusterId": "7c1e", "destClusterId": "b94d", "serviceName": "orders", "groupName": "SHOP", "taskStatus": "SYNC" } ] }
`);
  expect(sites).toEqual(['new']);
  expect(notes).toContain('no-cluster: SHOP/orders (7c1e → new)');
});

it('reads a task of polaris-sync', () => {
  const { copiesOf } = imported(`
{ "tasks": [ { "name": "stock-to-nacos", "enable": true,
    "source": { "name": "north", "type": "consul", "addresses": ["10.2.0.5:8500"], "token": "t0ken" },
    "destination": { "name": "south", "type": "nacos", "addresses": ["10.3.0.5:8848"], "user": "mover", "password": "s3cret" },
    "match": [ { "namespace": "empty_ns", "service": "SHOP__stock", "groups": [ { "name": "blue", "metadata": { "lane": "blue" } } ] } ] } ],
  "methods": [ { "type": "pull", "enable": true, "interval": "45s" } ] }
`);
  const inLane = (lane: string) => copiesOf('north', 'SHOP__stock', { properties: { lane } });
  expect(['blue', 'red'].map(inLane)).toEqual([['south: SHOP/stock'], []]);
});

it('reads values of consul-k8s on one line', () => {
  const { copiesOf } = imported(`
syncCatalog: { enabled: true, default: false, toK8S: false, k8sAllowNamespaces: [shop, bank], consulPrefix: east- }
`);
  expect(copiesOf('kubernetes', 'shop/orders')).toEqual(['consul: shop/east-orders-shop']);
  expect([...copiesOf('kubernetes', 'other/orders'), ...copiesOf('consul', 'x')]).toEqual([]);
});
