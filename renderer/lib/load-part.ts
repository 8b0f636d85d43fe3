// Loads a part of the page that the first screen does not need.

export class PartNotLoaded extends Error {}

/** Awaits an `import()`. Throws `PartNotLoaded`, which `describeFailure` explains. */
export async function loadPart<Part>(imported: Promise<Part>): Promise<Part> {
  try {
    return await imported;
  } catch (cause) {
    throw new PartNotLoaded('a part of the page could not be loaded', { cause });
  }
}
