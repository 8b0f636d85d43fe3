// A page without a mouse: Tab until something has the focus, then keys.

import type { Page } from 'playwright';

export interface Keyboard {
  /** Presses Tab until what has this text, or label, at its beginning is focused. */
  reach(name: string): Promise<void>;
  /** Reaches a field and puts a text in place of what it holds. */
  type(label: string, text: string): Promise<void>;
  /** Reaches a button or a link, and presses Enter. */
  press(name: string): Promise<void>;
  /** Goes to the next step of the wizard, which has this heading. */
  next(heading: string): Promise<void>;
}

/** More than any page has to focus before its main part. */
const mostStops = 60;

export function keyboardOf(page: Page): Keyboard {
  const reach = async (name: string): Promise<void> => {
    for (let pressed = 0; pressed < mostStops; pressed += 1) {
      const focused = await page.evaluate<string>(
        '(document.activeElement.labels?.[0] ?? document.activeElement).textContent',
      );
      if (focused.trim().startsWith(name)) return;
      await page.keyboard.press('Tab');
    }
    throw new Error(`Tab does not reach ${name}`);
  };
  const press = async (name: string): Promise<void> => {
    await reach(name);
    await page.keyboard.press('Enter');
  };
  return {
    reach,
    press,
    async type(label, text) {
      await reach(label);
      await page.keyboard.press('Control+A');
      await page.keyboard.type(text);
    },
    async next(heading) {
      // The button is disabled until the answers are checked.
      await page.getByRole('button', { name: 'Continue', disabled: false }).waitFor();
      await press('Continue');
      await page.getByRole('heading', { level: 1, name: heading }).waitFor();
    },
  };
}
