// Finds Dubbo's two levels (codec/dubbo/levels.ts) in the tree. A copy at application level would hide the natives that
// are not there, so it is written there only while all natives of its service are.

import type { UnexportedService } from '../../../../model/consumer-view.ts';
import { because } from '../../../../model/reason.ts';
import {
  preferredApplications,
  skipsInterfaceLevel,
  type Registrations,
} from '../../../codec/dubbo/levels.ts';
import type { Content, Roots } from '../content.ts';
import type { DubboApplication } from '../layouts/dubbo-application.ts';
import { providersFolder, serviceKeyOf } from '../layouts/dubbo-url.ts';
import type { DubboUrl } from '../layouts/native.ts';
import type { NodeIndex } from '../node-index.ts';
import { isNodeName } from '../service-id.ts';
import { join, parentOf, type Tree } from '../tree.ts';

/** The folder of an application at application level. */
interface Place {
  readonly root: string;
  readonly app: string;
}

export interface Level {
  /** Where a copy is written at application level. */
  readonly places: readonly Place[];
  /** Set if consumers of Dubbo 3 call only the providers of this application, and not the copy. */
  readonly hiddenBy?:
    | { readonly app: string; readonly cause: 'mixed'; readonly others: string }
    | { readonly app: string; readonly cause: 'elsewhere' }
    | undefined;
}

export interface Levels {
  /** Returns the level for copies of a provider. The object stays the same until an application changes. */
  of(url: DubboUrl): Level;
  /** Returns what is registered at application level only. The driver reads providers at interface level. */
  unexported(): readonly UnexportedService[];
}

export function createLevels(tree: Tree<Content>, index: NodeIndex, roots: Roots): Levels {
  /** With a registry group, Dubbo since 3.0.9 keeps both levels in the folder of that group. */
  const applicationRoots = [...new Set([roots.dubbo, roots.services])];

  const instancesAt = ({ root, app }: Place): readonly DubboApplication[] =>
    [...tree.children(join(root, app))].flatMap(({ value }) =>
      value.is === 'dubbo-application' ? [value.application] : [],
    );
  /** Whether this site has a group, and the folder is that of applications without one. */
  const isWithoutGroup = (root: string): boolean =>
    root === '/services' && roots.dubbo !== '/dubbo';
  const providingAt = (place: Place): readonly DubboApplication[] =>
    instancesAt(place).filter(
      ({ provides, followsGroup }) => provides && !(followsGroup && isWithoutGroup(place.root)),
    );
  const hidesProviders = (interfaceFolder: string): boolean =>
    tree.denied.has(interfaceFolder) || tree.denied.has(join(interfaceFolder, 'providers'));
  const mappedTo = (name: string): readonly string[] => {
    const mapping = tree.get(`${roots.dubbo}/mapping/${name}`)?.value;
    const apps = mapping?.is === 'text' ? mapping.text.split(',').map((app) => app.trim()) : [];
    return apps.filter(isNodeName).sort();
  };

  const levelOf = (copy: DubboUrl): Level => {
    const name = copy.parameters.interface ?? '';
    const mapped = mappedTo(name);
    if (mapped.length === 0) return { places: [] };
    const natives = [...tree.children(providersFolder(roots.dubbo, name))].flatMap(({ value }) =>
      value.is === 'native' && value.native.url !== undefined ? [value.native.url] : [],
    );
    const rivals = natives.filter((url) => serviceKeyOf(url) === serviceKeyOf(copy));
    const places: Place[] = [];
    let hiddenBy: Level['hiddenBy'];
    for (const root of applicationRoots) {
      const registrations = registrationsIn(root);
      const isHere = (url: DubboUrl): boolean =>
        registrations.isAtApplicationLevel(appOf(url), url);
      // Consumers cannot read a folder with another class of payload.
      const apps = mapped.filter((app) => index.holdsOnly(join(root, app), 'dubbo-application'));
      const candidates = apps.map((app) => ({
        app,
        providers: rivals.filter((url) => appOf(url) === app),
        isMapped: true,
      }));
      const [preferred] = preferredApplications(registrations, candidates);
      const missing = rivals.find((url) => !isHere(url));
      if (missing === undefined) {
        const app =
          preferred ??
          apps.find((each) =>
            natives.length === 0
              ? providingAt({ root, app: each }).length > 0
              : natives.some((url) => appOf(url) === each && isHere(url)),
          );
        if (app !== undefined) places.push({ root, app });
      } else if (preferred !== undefined) {
        hiddenBy = { app: preferred, cause: 'mixed', others: appOf(missing) || missing.host };
      }
    }
    // A provider of Dubbo 3 has this parameter only if it registers at both levels.
    const elsewhere = rivals.find(
      (url) =>
        url.parameters['service-name-mapping'] === 'true' &&
        mapped.includes(appOf(url)) &&
        applicationRoots.every((root) => tree.get(join(root, appOf(url))) === undefined),
    );
    if (elsewhere !== undefined) hiddenBy ??= { app: appOf(elsewhere), cause: 'elsewhere' };
    return { places, hiddenBy };
  };

  /** Registrations with the same host and port are of the same process. Valid until the tree changes. */
  const registrationsIn = (root: string): Registrations<string, DubboApplication, DubboUrl> => {
    const byApp = new Map<string, ReadonlySet<string>>();
    return {
      instancesOf: (app) => providingAt({ root, app }),
      isAtInterfaceLevel: (_app, { host, ports }) =>
        [...ports].some((port) => index.hasProviderAt(host, port)),
      isAtApplicationLevel(app, { host, port }) {
        const addresses =
          byApp.get(app) ?? new Set(instancesAt({ root, app }).flatMap(addressesOf));
        byApp.set(app, addresses);
        return addresses.has(`${host}:${port}`);
      },
    };
  };

  let known = { at: -1, levels: new Map<string, Level>() };
  return {
    of(url) {
      if (known.at !== index.nativeChanges) known = { at: index.nativeChanges, levels: new Map() };
      const key = serviceKeyOf(url);
      const level = known.levels.get(key) ?? levelOf(url);
      known.levels.set(key, level);
      return level;
    },

    unexported() {
      if (!index.counts.native.has('dubbo-application')) return [];
      const places = applicationRoots.flatMap((root) =>
        [...tree.children(root)]
          .map(({ name: app }) => ({ root, app }))
          .filter(({ app }) => skipsInterfaceLevel(registrationsIn(root), app)),
      );
      if (places.length === 0) return [];
      const apps = new Set(places.map(({ app }) => app));
      // Without a mapping, an application may be of another group, or have its providers in a denied folder.
      const isAllRead =
        !tree.denied.has(roots.dubbo) &&
        ![...tree.children(roots.dubbo)].some(
          ({ path, name }) => name !== 'config' && hidesProviders(path),
        );
      const unnamed = new Set(
        places.flatMap(({ root, app }) => (isAllRead && !isWithoutGroup(root) ? [app] : [])),
      );
      const entry = (name: string, application: string): UnexportedService => ({
        name,
        reason: because('unexported-application-level', { application }),
      });
      const interfaces = [...tree.children(`${roots.dubbo}/mapping`)].flatMap(({ name }) => {
        const providers = mappedTo(name).filter((app) => apps.has(app));
        for (const app of providers) unnamed.delete(app);
        // Its providers may be there all the same.
        const isDenied = hidesProviders(parentOf(providersFolder(roots.dubbo, name)));
        return providers.length === 0 || isDenied ? [] : [entry(name, providers.join(', '))];
      });
      // Their mapping is in another metadata center.
      return [...interfaces, ...[...unnamed].map((app) => entry(app, app))];
    },
  };
}

function addressesOf({ host, ports }: DubboApplication): readonly string[] {
  return Array.from(ports, (port) => `${host}:${port}`);
}

function appOf({ parameters }: DubboUrl): string {
  return parameters.application ?? '';
}
