// What the usual commands load. The build puts it into few files (build/daemon.ts), because opening a file takes Node as long as
// reading 50 kB of it. commands.test.ts limits what this may bring along.

import '../config/service-user.ts';
import './calls/command.ts';
import './commands/activity.ts';
import './commands/config.ts';
import './commands/diff.ts';
import './commands/doctor.ts';
import './commands/explain.ts';
import './commands/held.ts';
import './commands/history.ts';
import './commands/impact.ts';
import './commands/instances.ts';
import './commands/logs.ts';
import './commands/members.ts';
import './commands/plan.ts';
import './commands/query.ts';
import './commands/services.ts';
import './commands/status.ts';
import './connect.ts';
import './fleet/at-sites.ts';
import './fleet/sites.ts';
import './http-transport.ts';
import './run-cli.ts';
