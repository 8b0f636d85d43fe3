<!-- The site that is shown, with its state. It opens the list of the others. -->
<script lang="ts">
  import Check from '@lucide/svelte/icons/check';
  import ChevronsUpDown from '@lucide/svelte/icons/chevrons-up-down';
  import Monitor from '@lucide/svelte/icons/monitor';
  import { Command } from 'bits-ui';
  import Popover from '../components/Popover.svelte';
  import Sign from '../components/Sign.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { recall, remember } from '../lib/remember.ts';
  import { isShown } from '../lib/target.ts';
  import { briefVerdict } from '../shell/overall-state.ts';
  import { siteChoices, stateOf, switchTo } from './choices.ts';
  import { shownPlace, shownSite } from './names.ts';

  const { t } = language;
  const listed = $derived(stateOf(shownSite()));
  const verdict = $derived(
    listed.tone ? { tone: listed.tone, word: listed.hint } : briefVerdict(t),
  );
  let button = $state<HTMLElement>();
  let isOpen = $state(false);
  let text = $state('');
  const choices = $derived(
    siteChoices().filter(({ name }) => name.toLowerCase().includes(text.trim().toLowerCase())),
  );

  // A switch loads the page anew, which would lose the focus.
  const focusKey = 'switcher-has-focus';
  $effect(() => {
    if (button === undefined || recall(focusKey) !== 'yes') return;
    remember(focusKey, '');
    button.focus();
  });

  function close(): void {
    [isOpen, text] = [false, ''];
  }
</script>

<button
  type="button"
  class="row"
  title={shownPlace()}
  aria-haspopup="dialog"
  aria-expanded={isOpen}
  bind:this={button}
  onclick={() => (isOpen = true)}
>
  <span class="spoken">{t('ui.manage.switch')}</span>
  <Sign tone={verdict.tone} />
  <span class="label words">
    <b class="truncate">{shownPlace()}</b>
    <span class="small second truncate" title={verdict.word}>{verdict.word}</span>
  </span>
  <span class="label row quiet"><ChevronsUpDown size={14} /></span>
</button>

{#if isOpen && button !== undefined}
  <Popover anchor={button} label={t('ui.manage.switch')} onclose={close}>
    <div class="choices">
      <Command.Root shouldFilter={false} vimBindings={false} label={t('ui.manage.find')} loop>
        <Command.Input bind:value={text} placeholder={t('ui.manage.find')} />
        <Command.List aria-label={t('ui.page.clusters')}>
          <Command.Viewport>
            {#each choices as { at, name, hint, tone }, index (`${index} ${name}`)}
              <Command.Item
                class="option"
                value="{index} {name}"
                aria-current={isShown(at)}
                onSelect={() => {
                  if (!isShown(at)) remember(focusKey, 'yes');
                  switchTo(at);
                  close();
                }}
              >
                <span class="mark row">
                  {#if tone !== undefined}<Sign {tone} />{:else if at === undefined}<Monitor
                      size={14}
                    />{/if}
                </span>
                <span class="words">
                  <span class="truncate" class:medium={at?.node === undefined}>{name}</span>
                  <span class="small second truncate">{hint}</span>
                </span>
                {#if isShown(at)}<Check size={14} />{/if}
              </Command.Item>
            {/each}
          </Command.Viewport>
        </Command.List>
        {#if choices.length === 0}<p class="quiet" role="status">
            {t('ui.sites.no-match', { text })}
          </p>{/if}
      </Command.Root>
    </div>
  </Popover>
{/if}

<style>
  button {
    flex: none;
    justify-content: center;
    gap: 10px;
    height: 46px;
    margin-bottom: var(--space-2);
    padding: 0 var(--space-2);
    border: 1px solid var(--line-box);
    border-radius: var(--radius-small);
    background: var(--surface-raised);
    text-align: start;
    cursor: pointer;
  }
  button:hover {
    border-color: var(--line-strong);
  }
  .words {
    display: grid;
    flex: 1;
    min-width: 0;
  }
  .mark {
    flex: none;
    width: 16px;
  }
  .choices {
    width: 320px;
    padding: var(--space-2);
  }
  .choices :global(input) {
    width: 100%;
    margin-bottom: var(--space-2);
  }
  .choices :global([role='listbox']) {
    max-height: min(440px, 100vh - 190px);
    overflow-y: auto;
  }
</style>
