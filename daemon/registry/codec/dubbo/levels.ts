// Dubbo 3 registers at two levels: an instance for each process of an application, and a provider for each of its
// interfaces. A consumer that finds a service at application level ignores the interface level, where the copies of
// providers are. And an application that skips the interface level has nothing there to export.

/** The native registrations at both levels. Each kind has its own way to tell that two are of the same process. */
export interface Registrations<App, AppInstance, Provider> {
  /** Returns the instances at application level that provide something. */
  instancesOf(app: App): Iterable<AppInstance>;
  isAtInterfaceLevel(app: App, instance: AppInstance): boolean;
  isAtApplicationLevel(app: App, provider: Provider): boolean;
}

/** An application that may have a service. */
export interface Candidate<App, Provider> {
  readonly app: App;
  /** Its providers of the service, at interface level. */
  readonly providers: Iterable<Provider>;
  /** Whether the mapping of the service's interface is known to name it. */
  readonly isMapped: boolean;
}

/** Whether an instance of the application is registered at application level only, and so cannot be exported. */
export function skipsInterfaceLevel<App, AppInstance, Provider>(
  registrations: Registrations<App, AppInstance, Provider>,
  app: App,
): boolean {
  return [...registrations.instancesOf(app)].some(
    (instance) => !registrations.isAtInterfaceLevel(app, instance),
  );
}

/** Yields the applications in which consumers find a service. Those for which a provider proves it come first. */
export function* preferredApplications<App, AppInstance, Provider>(
  registrations: Registrations<App, AppInstance, Provider>,
  candidates: Iterable<Candidate<App, Provider>>,
): Generator<App, undefined> {
  const unproven: App[] = [];
  for (const { app, providers, isMapped } of candidates) {
    if ([...providers].some((each) => registrations.isAtApplicationLevel(app, each))) yield app;
    else if (isMapped) unproven.push(app);
  }
  // A mapping is never removed. If all instances have providers of other services only, it is outdated.
  for (const app of unproven) if (skipsInterfaceLevel(registrations, app)) yield app;
}
