// The roles of access control. requests.ts has the role that each request needs.

/** In ascending order: each role includes those before it. */
export const roles = ['viewer', 'operator', 'administrator'] as const;

export type Role = (typeof roles)[number];

export function isRole(text: string): text is Role {
  return (roles as readonly string[]).includes(text);
}

/** Whether `role` includes `needed`. An unknown role includes nothing. */
export function suffices(role: string, needed: Role): boolean {
  return isRole(role) && roles.indexOf(role) >= roles.indexOf(needed);
}

export function lowerRole(one: Role, other: Role): Role {
  return suffices(one, other) ? other : one;
}
