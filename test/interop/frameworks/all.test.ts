// Every framework in every situation.

import { describeFramework } from './suite.ts';
import { table } from './table.ts';

for (const [title, row] of Object.entries(table)) describeFramework(title, row);
