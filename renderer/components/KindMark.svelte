<!-- Two letters for the kind of a registry. Its name must stand nearby: screen readers skip the mark. -->
<script lang="ts">
  interface Props {
    /** Empty if unknown. */
    kind: string;
    /** Of this site. */
    own?: boolean;
    size?: number;
  }
  const { kind, own = false, size = 32 }: Props = $props();
  const marks = new Map([
    ['', '?'],
    ['none', '–'],
    ['servicecenter', 'SC'],
    ['zookeeper', 'ZK'],
    ['kubernetes', 'K8'],
  ]);
  const letters = $derived(marks.get(kind) ?? kind.charAt(0).toUpperCase() + kind.charAt(1));
</script>

<span class:own style:--size="{size}px" aria-hidden="true">{letters}</span>

<style>
  span {
    display: inline-grid;
    flex: none;
    place-items: center;
    width: var(--size);
    height: var(--size);
    border-radius: calc(var(--size) / 4);
    background: var(--surface-tint);
    color: var(--text-second);
    font: var(--type-small);
    font-weight: 600;
  }
  .own {
    background: var(--accent);
    color: var(--accent-text);
  }
</style>
