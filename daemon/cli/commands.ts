// Every command, in the order of `--help`.

import type { CommandSpec } from './command.ts';
import { acceptCommand } from './commands/accept.ts';
import { activityCommand } from './commands/activity.ts';
import { clusterCommand } from './commands/cluster.ts';
import { clustersCommand } from './commands/clusters.ts';
import { completionCommand } from './commands/completion.ts';
import { configCommand } from './commands/config.ts';
import { daemonCommand } from './commands/daemon.ts';
import { diffCommand } from './commands/diff.ts';
import { driverCommand } from './commands/driver.ts';
import { demoCommand } from './commands/demo.ts';
import { doctorCommand } from './commands/doctor.ts';
import { explainCommand } from './commands/explain.ts';
import { heldCommand } from './commands/held.ts';
import { historyCommand } from './commands/history.ts';
import { impactCommand } from './commands/impact.ts';
import { importCommand } from './commands/import.ts';
import { instancesCommand } from './commands/instances.ts';
import { keysCommand } from './commands/keys.ts';
import { labCommand } from './commands/lab.ts';
import { forceLeaveCommand, leaveCommand } from './commands/leave.ts';
import { logsCommand } from './commands/logs.ts';
import { membersCommand } from './commands/members.ts';
import { moveCommand } from './commands/move.ts';
import { pauseCommand, resumeCommand } from './commands/pause.ts';
import { notifyCommand } from './commands/notify.ts';
import { planCommand } from './commands/plan.ts';
import { expelCommand, inviteCommand, joinCommand, secureCommand } from './commands/pool.ts';
import { queryCommand } from './commands/query.ts';
import { retireCommand, withdrawCommand } from './commands/retire.ts';
import { serviceCommand } from './commands/service.ts';
import { servicesCommand } from './commands/services.ts';
import { statusCommand } from './commands/status.ts';
import { stopWaitingCommand } from './commands/stop-waiting.ts';
import { supportBundleCommand } from './commands/support-bundle.ts';
import { tokenCommand } from './commands/token.ts';
import { uiCommand } from './commands/ui.ts';
import { versionCommand } from './commands/version.ts';
import { whyCommand } from './commands/why.ts';

export const commands: readonly CommandSpec[] = [
  daemonCommand,
  serviceCommand(),
  statusCommand,
  clustersCommand,
  clusterCommand,
  servicesCommand,
  instancesCommand,
  whyCommand,
  impactCommand,
  historyCommand,
  diffCommand,
  explainCommand,
  planCommand,
  heldCommand,
  stopWaitingCommand,
  pauseCommand,
  resumeCommand,
  activityCommand,
  inviteCommand,
  joinCommand,
  expelCommand,
  secureCommand,
  membersCommand,
  queryCommand,
  leaveCommand,
  forceLeaveCommand,
  acceptCommand,
  moveCommand,
  retireCommand,
  withdrawCommand,
  keysCommand,
  doctorCommand,
  supportBundleCommand,
  notifyCommand,
  uiCommand,
  tokenCommand,
  logsCommand,
  configCommand,
  importCommand,
  driverCommand,
  labCommand,
  demoCommand,
  versionCommand,
  completionCommand(() => commands),
];
