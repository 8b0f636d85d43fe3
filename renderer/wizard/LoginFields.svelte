<!-- The account and the password of a registry. -->
<script lang="ts">
  import { accountKey, passwordKey } from '../../proto/text/registry-address.ts';
  import { language } from '../lib/language.svelte.ts';
  import Field from './Field.svelte';

  interface Props {
    account: string;
    password: string;
    /** The registry of this syncer, whose flags may fix the login. */
    isOwn: boolean;
  }
  let { account = $bindable(), password = $bindable(), isOwn }: Props = $props();
  const { t } = language;
</script>

<div class="login">
  <Field
    key={isOwn ? accountKey : undefined}
    label={t('ui.wizard.registry.account')}
    bind:value={account}
  />
  <Field
    key={isOwn ? passwordKey : undefined}
    type="password"
    label={t('ui.wizard.registry.password')}
    bind:value={password}
  />
</div>

<style>
  .login {
    display: grid;
    grid-template-columns: 1fr 1fr;
    gap: var(--space-3);
  }
</style>
