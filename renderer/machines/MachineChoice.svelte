<!-- The machines of the pool as they were when the dialog opened, also those that are offline or retired. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { membersOf } from '../../proto/actions/fleet.ts';
  import { compareNames } from '../../proto/text/compare-names.ts';
  import Choice from '../components/Choice.svelte';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { ownSite } from '../manage/names.ts';
  import type { MachineVerb } from './dialogs.svelte.ts';

  interface Props {
    verb: MachineVerb;
    site: string;
    /** One of three syncers; empty for the whole site. */
    node?: string;
  }
  let { verb, site = $bindable(), node = $bindable('') }: Props = $props();
  const { t } = language;

  const machines = untrack(() => {
    const { pool, members, identity } = daemonState.state ?? {};
    const names = pool && (verb === 'remove' ? membersOf(pool) : [...pool.sites, ...pool.expelled]);
    const all = [...new Set([...(names ?? []), site])].filter((name) => name !== '');
    return all.sort(compareNames).flatMap((name) => {
      const syncers = members?.members.filter(({ cluster }) => cluster === name) ?? [];
      const isReplica = (one: (typeof syncers)[number]): boolean =>
        verb === 'replace' && syncers.length > 1 && one.name !== identity?.node;
      return [
        ...(name === ownSite() ? [] : [{ site: name, node: '' }]),
        ...syncers.filter(isReplica).map((one) => ({ site: name, node: one.name })),
      ];
    });
  });
  const options = [
    { value: '-1', text: t('ui.machines.choose') },
    ...machines.map((one, at) => ({
      value: String(at),
      text: one.node === '' ? one.site : `${one.site} / ${one.node}`,
    })),
  ];
</script>

<div class="tools">
  <Choice
    label={t('ui.machines.machine')}
    value={String(machines.findIndex((one) => one.site === site && one.node === node))}
    {options}
    onchange={(at: string) => ({ site, node } = machines[Number(at)] ?? { site: '', node: '' })}
    shown
  />
</div>
