// Accounts of a real ServiceCenter.

export const root = { name: 'root', password: 'Complicated_password1' };
/** Has the permissions that the manual asks for, and no others. */
export const syncerAccount = { name: 'syncer', password: 'Complicated_password2' };

async function post(url: string, body: object, token?: string): Promise<string> {
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  const answer = await fetch(url, { method: 'POST', headers, body: JSON.stringify(body) });
  const text = await answer.text();
  if (!answer.ok) throw new Error(`POST ${url}: ${answer.status} ${text}`);
  return text;
}

export async function tokenOf(address: string, account = root): Promise<string> {
  const text = await post(`${address}/v4/token`, { ...account, tokenExpirationTime: '1h' });
  return (JSON.parse(text) as { token: string }).token;
}

/** Creates `syncerAccount` at a 1.x. */
export async function createDeveloper(address: string): Promise<void> {
  const account = { ...syncerAccount, role: 'developer' };
  await post(`${address}/v4/account`, account, await tokenOf(address));
}

/** Creates `syncerAccount` at a 2.x. */
export async function createSyncerAccount(address: string): Promise<void> {
  const token = await tokenOf(address);
  const resources = [{ type: 'service' }, { type: 'service/schema' }];
  const role = { name: 'of-syncer', perms: [{ resources, verbs: ['*'] }] };
  await post(`${address}/v4/roles`, role, token);
  await post(`${address}/v4/accounts`, { ...syncerAccount, roles: [role.name] }, token);
}
