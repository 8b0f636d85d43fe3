// One situation for each ServiceComb framework that packages provide.

import { describeFramework } from './suite.ts';
import { table } from './table.ts';

const chosen = [
  ['java-chassis 2.8.3', 'appears'],
  ['go-chassis 2.7.1', 'pool-allowed'],
  ['Spring Cloud Huawei 1.10.9', 'pool-requested'],
] as const;

for (const [title, name] of chosen)
  describeFramework(title, { ...table[title], situations: [name] });
