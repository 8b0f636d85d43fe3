// Why a managed site sends no state. The texts of these errors are for a command, which may have changed something.

import type { Target } from '../../proto/control/transport.ts';
import type { RemoteError } from '../../proto/ipc/verbs.ts';
import { failureIsolating } from '../../proto/status/fleet.ts';
import { renderText, textOf } from '../../proto/status/health.ts';
import type { Translate } from '../../proto/text/translate.ts';
import { describeFailure, type Failure } from '../lib/failure.ts';
import { managedSites } from '../lib/managed-sites.svelte.ts';
import { fleet } from '../lib/status.svelte.ts';

export function describeSilence(error: RemoteError | undefined, at: Target, t: Translate): Failure {
  const site = at.node ?? at.site;
  const reports = managedSites.get(at.site)?.connected === true;
  const { cause } = error?.parameters ?? {};
  // The reports may have ended since the error.
  if (error?.code === 'manage.away' && (cause === 'handshake' || (cause === 'other' && reports))) {
    const { remedy } = describeFailure(error, t);
    return { text: t('ui.manage.unreached', error.parameters), remedy };
  }
  switch (error?.code) {
    case undefined:
    case 'manage.away':
    case 'manage.interrupted':
      return reports && at.node === undefined
        ? { text: t('ui.manage.no-state', { site }), remedy: t('ui.manage.no-state-remedy') }
        : { text: t('ui.manage.away', { site }), remedy: awayRemedy(at.site, t) };
    case 'manage.timeout':
      return { ...describeFailure(error, t), remedy: t('ui.manage.timeout-remedy') };
    case 'unreachable':
    case 'control.not-running':
    case 'control.no-answer':
      return {
        text: t('ui.manage.own-down', { site }),
        remedy: t('ui.failure.unreachable-remedy'),
      };
    default:
      return describeFailure(error, t);
  }
}

/** Nothing is wrong with the machine of a site that was stopped, or whose relay has failed. */
function awayRemedy(site: string, t: Translate): string {
  const failure = failureIsolating(fleet.all, site) ?? fleet.get(site)?.failures[0];
  if (failure === undefined) return t('ui.manage.away-remedy');
  const { headline: detail, remedy } = failure;
  return renderText(textOf('fleet.reason', { detail, remedy }), t, Date.now());
}
