/** An attachment that scrolls an element into view when it appears. */
export function reveal(element: Element): void {
  element.scrollIntoView({ block: 'nearest' });
}
