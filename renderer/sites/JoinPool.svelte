<!-- Takes this site into the pool of another one, by the code from there. -->
<script lang="ts">
  import Button from '../components/Button.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { carryOut } from '../lib/order.ts';

  const { t } = language;
  const { daemon } = getHost();
  let typed = $state('');
  let busy = $state(false);

  async function join(): Promise<void> {
    if (typed.trim() === '' || busy) return;
    busy = true;
    const isIn = await carryOut(daemon.joinPool({ code: typed }), t, ({ site }) =>
      t('ui.invite.joined', { site }),
    );
    busy = false;
    if (isIn) typed = '';
  }
</script>

<section class="section" aria-labelledby="join">
  <h2 id="join">{t('ui.invite.join-title')}</h2>
  <form
    class="tools"
    onsubmit={(event) => {
      event.preventDefault();
      void join();
    }}
  >
    <label>
      <span class="spoken">{t('ui.invite.code')}</span>
      <input bind:value={typed} placeholder={t('ui.invite.code')} spellcheck="false" />
    </label>
    <Button disabled={typed.trim() === '' || busy} onclick={() => void join()}
      >{busy ? t('ui.invite.joining') : t('ui.invite.join')}</Button
    >
  </form>
</section>

<style>
  label {
    flex: 0 1 480px;
  }
  input {
    width: 100%;
  }
</style>
