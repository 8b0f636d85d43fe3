// Services that are apart at home, and have one name here (sync/plan/merges.ts).

/** One name under which consumers here get services that are apart at home. These are the values of its texts. */
export type Merge = Readonly<{
  name: string;
  /** The service that should keep the name, as its site calls it. */
  one: string;
  oneSite: string;
  other: string;
  otherSite: string;
  /** The import rule that separates `other`, as YAML in one line. */
  rule: string;
  /** Where the rule belongs in the list, from 1. */
  position: number;
}>;
