// How an action brings a change of the settings into force. The command line has a way of its own.

import type { ApplyConfigResponse } from '../gen/syncer/control/v1/control.ts';
import type { Daemon } from './action.ts';

export type SendSettings = (
  daemon: Daemon,
  request: Parameters<Daemon['applyConfig']>[0],
) => Promise<ApplyConfigResponse>;

export const sendSettings: SendSettings = (daemon, request) => daemon.applyConfig(request);
