// Creates the bodies of batch finds. While nothing changes, the same names are requested several
// times a second with the same revisions, so their body is created only once.

/** One (environment, app, name), with all versions of the service. */
export interface NameKey {
  readonly environment: string;
  readonly app: string;
  readonly name: string;
}

/** With this revision, the server returns all instances of a name, and reads its store instead of its cache (§7). */
export const noRevision = '0';

/** A name to read. The answer contains what is new since `rev`, or everything if that is `noRevision`. */
export interface AskedName {
  readonly key: NameKey;
  readonly rev: string;
}

interface Made {
  readonly names: readonly AskedName[];
  readonly revisions: readonly string[];
  readonly body: Buffer;
}

/** Returns a function that returns the body for some names. */
export function findBodies(): (names: readonly AskedName[]) => Buffer {
  /** The last bodies, by the first name in each. */
  const last = new WeakMap<NameKey, Made>();
  return (names) => {
    const [first] = names;
    const made = first === undefined ? undefined : last.get(first.key);
    if (made !== undefined && isSame(made, names)) return made.body;
    const services = names.map(({ key: { environment, app, name }, rev }) => ({
      service: { environment, appId: app, serviceName: name, version: '0.0.0+' },
      rev,
    }));
    const body = Buffer.from(JSON.stringify({ services }));
    if (first !== undefined) {
      last.set(first.key, { names: [...names], revisions: names.map(({ rev }) => rev), body });
    }
    return body;
  };
}

function isSame({ names, revisions }: Made, asked: readonly AskedName[]): boolean {
  return (
    names.length === asked.length &&
    asked.every(({ key, rev }, index) => names[index]?.key === key && revisions[index] === rev)
  );
}
