// Entry of the page: finds its host, then shows the application. The same build runs in the desktop
// shell and in a browser.

import { mount } from 'svelte';
import App from './App.svelte';
import { findHost } from './lib/host.ts';
import { showInvisibleCharacters } from './lib/invisible-characters.ts';
import { preferences } from './lib/preferences.svelte.ts';
import '@fontsource-variable/inter/wght.css';
import './styles/tokens.css';
import './styles/base.css';
import './styles/parts.css';

const target = document.getElementById('app');
if (target === null) throw new Error('index.html has no element with the id "app"');
showInvisibleCharacters(document.body);
const host = findHost();
// The page waits for its language, so that it does not flash in English.
void preferences.start(host).then(() => mount(App, { target, props: { host } }));
