<!-- Content that floats beside an element while it is shown. Escape or a click outside closes it and returns the focus. -->
<script lang="ts">
  import { Popover } from 'bits-ui';
  import type { Snippet } from 'svelte';

  interface Props {
    anchor: HTMLElement;
    label: string;
    side?: 'top' | 'right' | 'bottom' | 'left';
    align?: 'start' | 'center' | 'end';
    onclose: () => void;
    children: Snippet;
  }
  const { anchor, label, side = 'bottom', align = 'start', onclose, children }: Props = $props();
</script>

<Popover.Root bind:open={() => true, () => onclose()}>
  <Popover.Content
    class="float"
    role="dialog"
    aria-label={label}
    customAnchor={anchor}
    {side}
    {align}
    sideOffset={6}
    collisionPadding={8}
    strategy="fixed"
  >
    {@render children()}
  </Popover.Content>
</Popover.Root>
