/** How a state is shown: each tone has its own shape (Sign.svelte) and colours (`data-tone` in styles/tokens.css). */
export type Tone =
  | 'good'
  | 'busy'
  | 'warn'
  | 'held'
  | 'bad'
  | 'silent'
  | 'unknown'
  | 'off'
  | 'paused';
