// Figures that follow from the plans, by site. They are worked out when somebody asks, and only for the plans that were
// replaced since, because every heartbeat asks and there may be 50,000 plans.

export class PlanIndex<Plan, Value> {
  readonly #valuesOf: (plan: Plan) => ReadonlyMap<string, Value>;
  readonly #replaced = new Map<string, Plan>();
  /** By service key, for the plans that have values. */
  readonly #sitesOf = new Map<string, readonly string[]>();
  readonly #bySite = new Map<string, Map<string, Value>>();
  #isChanged = false;

  /** `valuesOf` returns the value of a plan for each site that has one. */
  constructor(valuesOf: (plan: Plan) => ReadonlyMap<string, Value>) {
    this.#valuesOf = valuesOf;
  }

  /** The sites that have values, and those by service key, as of the last `update`. */
  get bySite(): ReadonlyMap<string, ReadonlyMap<string, Value>> {
    return this.#bySite;
  }

  /** Takes the new plan of a service; `undefined` if there is none any more. */
  put(keyText: string, plan: Plan | undefined): void {
    this.#isChanged = true;
    if (plan !== undefined) this.#replaced.set(keyText, plan);
    else {
      this.#replaced.delete(keyText);
      this.#set(keyText, new Map());
    }
  }

  /** Works out the values of the new plans. Returns whether any plan has changed since the last call. */
  update(): boolean {
    if (!this.#isChanged) return false;
    for (const [keyText, plan] of this.#replaced) this.#set(keyText, this.#valuesOf(plan));
    this.#replaced.clear();
    this.#isChanged = false;
    return true;
  }

  #set(keyText: string, values: ReadonlyMap<string, Value>): void {
    for (const site of this.#sitesOf.get(keyText) ?? []) {
      if (values.has(site)) continue;
      const ofSite = this.#bySite.get(site);
      ofSite?.delete(keyText);
      if (ofSite?.size === 0) this.#bySite.delete(site);
    }
    for (const [site, value] of values) {
      const ofSite = this.#bySite.get(site) ?? new Map<string, Value>();
      this.#bySite.set(site, ofSite.set(keyText, value));
    }
    if (values.size === 0) this.#sitesOf.delete(keyText);
    else this.#sitesOf.set(keyText, [...values.keys()]);
  }
}
