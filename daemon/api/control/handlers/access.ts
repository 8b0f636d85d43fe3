// Requests about tokens and sign-in links.

import type {
  ControlServiceServer,
  Person,
} from '../../../../proto/gen/syncer/control/v1/control.ts';
import { wrongArgument } from '../../../../proto/errors.ts';
import { because } from '../../../model/reason.ts';
import { isRole, roles, suffices } from '../../../../proto/control/roles.ts';
import type { ControlBackend } from '../ports.ts';
import { viewToken } from '../row-view.ts';
import { refusal, type Serve } from '../serve.ts';
import { audit, auditRestriction } from './audit.ts';

export function accessHandlers(
  backend: Pick<ControlBackend, 'identity' | 'audit' | 'auth' | 'clock' | 'uiLink'>,
  serve: Serve,
) {
  const { auth } = backend;
  return {
    whoAmI: serve.unary((_request, _signal, by) => by),
    listTokens: serve.unary(() => ({ tokens: auth.tokens.all.map(viewToken) })),
    createToken: serve.unary(({ name, role, forMs }, _signal, by) => {
      const { token, secret } = auth.tokens.create({ name: name.trim(), role, forMs, by });
      audit(backend, by, 'token-made', because('token-made', { name: token.name, role }));
      return { token: viewToken(token), secret };
    }),
    withdrawToken: serve.unary(async ({ name }, _signal, by) => {
      await auditRestriction(
        backend,
        by,
        'token-withdrawn',
        because('token-withdrawn', { name }),
        () => auth.tokens.withdraw(name),
      );
      return {};
    }),
    makeUiLink: serve.unary(({ role }, _signal, by) =>
      backend.uiLink(pagePerson(by, role, backend.identity.node)),
    ),
  } satisfies Partial<ControlServiceServer>;
}

/** Returns the caller with the role wanted for the page, or with their own role if it is empty. */
function pagePerson(by: Person, role: string, node: string): Person {
  if (role === '') return by;
  if (!isRole(role)) {
    throw wrongArgument('role', role, roles.join(', '));
  }
  if (!suffices(by.role, role)) throw refusal(by, role, node);
  return { ...by, role };
}
