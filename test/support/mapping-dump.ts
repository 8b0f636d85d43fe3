// Prints the mapping in an etcd as JSON (argument: its URL, or the directory of a replica's member). It is a program of its own, because some etcds
// accept clients only from their own host.

import { memberAccess } from '../../daemon/ha/etcd-member/member.ts';
import { createEtcdClient } from '../../daemon/support/etcd/client.ts';
import { readMappings } from '../../daemon/store/etcd/mapping-snapshot.ts';

const place = process.argv[2] ?? '';
const client = createEtcdClient(
  place.startsWith('http') ? { endpoints: [place] } : memberAccess(place),
);
const { mappings } = await readMappings(client);
process.stdout.write(JSON.stringify(mappings));
client.close();
