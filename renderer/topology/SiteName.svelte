<!-- A name in a box or row that is only as wide as its content. It is cut in the middle only if there is no room. -->
<script lang="ts">
  import Name from '../components/Name.svelte';

  const { name }: { name: string } = $props();
</script>

<span class="name" title={name}><Name text={name} /></span>

<style>
  .name {
    display: flex;
    min-width: 0;
    white-space: pre;
  }
  .name :global(.start) {
    max-width: none;
  }
</style>
