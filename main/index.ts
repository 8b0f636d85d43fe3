// The desktop shell's entry: what must happen before Electron is ready, then the application.

import { app, dialog } from 'electron';
import { errorMessage } from '../proto/error-message.ts';
import { startApp } from './app.ts';
import { applicationId } from './application-id.ts';
import { readCommandLine } from './command-line.ts';
import { translatorFor } from './desktop/language.ts';
import { declarePageScheme } from './window/page-scheme.ts';
import { restrictContents } from './window/restrictions.ts';

const commandLine = readCommandLine(process.argv);
if (process.platform === 'win32') app.setAppUserModelId(applicationId);
if (commandLine.profile !== undefined) app.setPath('userData', commandLine.profile);

// As root (for example in a container), Chromium only starts with `--no-sandbox`. Our pages also
// enable the sandbox themselves.
if (!app.commandLine.hasSwitch('no-sandbox')) app.enableSandbox();
declarePageScheme();
restrictContents(app);

// One shell a profile: a second one shows the window of the first and ends.
if (app.requestSingleInstanceLock()) {
  app
    .whenReady()
    .then(() => startApp(commandLine))
    .catch(giveUp);
} else {
  app.quit();
}

/** Without this, the program would run on unseen, and every further start would end at once. */
function giveUp(error: unknown): void {
  const t = translatorFor('system', app.getLocale());
  const reason = errorMessage(error);
  const folder = app.getPath('userData');
  dialog.showErrorBox(t('desktop.start.failed'), t('desktop.start.detail', { reason, folder }));
  app.exit(1);
}
