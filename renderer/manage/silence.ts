// Why a managed site sends no state. The texts of these errors are for a command, which may have changed something.

import type { RemoteError } from '../../proto/ipc/verbs.ts';
import type { Translate } from '../../proto/text/translate.ts';
import { describeFailure, type Failure } from '../lib/failure.ts';

export function describeSilence(
  error: RemoteError | undefined,
  site: string,
  t: Translate,
): Failure {
  switch (error?.code) {
    case undefined:
    case 'manage.away':
    case 'manage.interrupted':
      return { text: t('ui.manage.away', { site }), remedy: t('ui.manage.away-remedy') };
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
