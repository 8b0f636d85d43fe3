// Puts the desktop program together: settings, the daemon and its supervisor, window, tray and notifications. Also
// decides how it ends.

import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import { app, autoUpdater, clipboard, nativeTheme, session, shell } from 'electron';
import type { AnyAction } from '../proto/actions/action.ts';
import { pause, resume } from '../proto/actions/pause.ts';
import { restart } from '../proto/actions/restart.ts';
import type { Target } from '../proto/control/transport.ts';
import { runAction } from './tray/run-action.ts';
import { errorMessage } from '../proto/error-message.ts';
import { stateRoot } from '../proto/control/state-root.ts';
import { asSyncerError, describeError, SyncerError } from '../proto/errors.ts';
import { updateSentence } from '../proto/ipc/update.ts';
import { registeredService } from '../proto/service/service.ts';
import { manualPageOf } from '../proto/text/manual-pages.ts';
import { summaryOf, type BundleSources } from './bundle/desktop-bundle.ts';
import { restartArguments, type CommandLine } from './command-line.ts';
import { isRunning, openLocalDaemon } from './daemon/local-daemon.ts';
import { ownLauncher, samplesLauncher } from './daemon/own-program.ts';
import { daemonPaths, ensureConfigFile } from './daemon/paths.ts';
import { createSampleSites, type SampleSites, type ShownDaemon } from './daemon/sample-sites.ts';
import { showAbout } from './desktop/about.ts';
import { setApplicationMenu } from './desktop/application-menu.ts';
import { desktopHandlers } from './desktop/desktop-handlers.ts';
import { saveDialog } from './desktop/file-dialogs.ts';
import { localeFor, translatorFor } from './desktop/language.ts';
import { mayEndCalls, mayQuit } from './desktop/stop-questions.ts';
import { listenToSystem } from './desktop/system-events.ts';
import { serveContract } from './ipc/serve-contract.ts';
import { handlersOf } from './ipc/shown-handlers.ts';
import { layoutOf } from './layout.ts';
import { createLoginItem, restoreLoginItem } from './login/start-at-login.ts';
import { createNotifier } from './notifications/notifier.ts';
import { policyFile, readPolicy } from './settings/policy-file.ts';
import { openSavedState } from './settings/saved-state.ts';
import { openSettings } from './settings/settings-store.ts';
import { createTray } from './tray/tray.ts';
import { hasTrayHost } from './tray/tray-host.ts';
import type { TrayAction } from './tray/tray-entry.ts';
import { desktopPage, trayView, updateEntries, wholeSentence } from './tray/tray-view.ts';
import { appImageOf } from './update/installation.ts';
import { startUpdates } from './update/start-updates.ts';
import { createDock } from './window/dock.ts';
import { closeManual, showManual } from './window/manual-window.ts';
import { servePage } from './window/page-scheme.ts';
import { isOwnFrame, restrictSession } from './window/restrictions.ts';
import { createWindow } from './window/window.ts';

/** How often countdowns in the tooltip and in the menu are updated. */
const refreshMs = 5_000;

/** Starts everything; runs once Electron is ready. */
export async function startApp(commandLine: CommandLine): Promise<void> {
  const devTools = !app.isPackaged;
  const version = app.getVersion();
  const profile = app.getPath('userData');
  const layout = layoutOf(__dirname, app.isPackaged, process.resourcesPath);
  const { platform, env: environment } = process;
  const installation = { platform, environment, executable: process.execPath };
  const programFile = appImageOf(installation) ?? process.execPath;

  const trialPolicy = app.isPackaged ? undefined : commandLine.policyFile;
  const policy =
    trialPolicy === undefined
      ? await readPolicy(policyFile(platform, environment))
      : await readPolicy(trialPolicy, async () => true);
  const settings = openSettings({
    file: path.join(profile, 'settings.yaml'),
    policy,
    nowMs: Date.now(),
  });
  const saved = openSavedState(path.join(profile, 'state.json'));
  const request = () => settings.state.settings;
  let t = translatorFor(request().language, app.getLocale());

  const paths = daemonPaths(stateRoot(platform, homedir(), environment), profile, environment);
  // If settings are lost but a daemon has run before, this is not a first run: its copies need renewal.
  const lost = settings.state.setAside !== '' && existsSync(paths.dataDirectory);
  const isFirstRun = !request().wizardDone && !lost;
  ensureConfigFile(paths.configFile);
  const daemon = await openLocalDaemon({
    version,
    places: paths,
    launcher: ownLauncher(layout, paths, profile),
    findService: async () => (paths.isNamed ? undefined : registeredService(version)),
  });
  const { link, supervisor } = daemon;
  const updater = startUpdates({
    profile,
    installation,
    policyFeed: policy.updateFeed,
    publisherFile: layout.updateConfig,
    supervisor,
  });

  restrictSession(session.defaultSession, devTools, (name) =>
    saveDialog(t('desktop.export.list'), name, 'downloads'),
  );
  servePage(session.defaultSession, layout.page, layout.manual);
  const dock = createDock(app, platform);
  const window = createWindow({
    preload: layout.preload,
    icon: layout.windowIcon,
    devTools,
    dock,
    saved,
    onClose: () => request().onClose,
    hasTray: hasTrayHost,
    quit: () => void leave(),
    isFirstStart: () => !request().wizardDone,
    showsSamples: () => samples.shown !== undefined,
  });
  const tray = createTray(layout.trayIcons, (action) => act(action));
  const notifier = createNotifier({
    process: () => daemon.process,
    state: () => link.state,
    managed: () => link.managed,
    wanted: () => request().notifications,
    isLookedAt: () => window.isLookedAt(),
    t: () => t,
    open: (page) => window.show(page),
  });
  const reportFailure = (error: unknown): void => {
    const { text, remedy } = describeError(asSyncerError(error), t);
    notifier.alert(text, remedy);
  };

  const samplesFolder = path.join(profile, 'sample-sites');
  const samples: SampleSites = createSampleSites({
    version,
    folder: samplesFolder,
    launcher: samplesLauncher(layout, samplesFolder),
    onSwitch(failure) {
      if (failure !== undefined) reportFailure(failure);
      if (!ending) window.replace(samples.shown === undefined && !runs() ? 'wizard' : 'overview');
    },
  });
  /** Notifications and the way to quit only ever concern this machine's own daemon. */
  const shown = (): ShownDaemon => samples.shown ?? daemon;

  // Only the installed program may start at login, not a checkout.
  const login = app.isPackaged
    ? createLoginItem({ app, platform, environment, command: [programFile, '--hidden'] })
    : undefined;
  const setLogin = (wanted: boolean, by: 'user' | 'start' = 'user'): void => {
    if (login === undefined) return;
    const isLocked = 'startAtLogin' in settings.state.locked;
    try {
      if (by === 'user') login.set(wanted);
      else restoreLoginItem(login, { wanted, applied: saved.values.appliedLogin, isLocked });
      saved.save({ appliedLogin: wanted });
    } catch (error) {
      // The program works without it.
      const reason = errorMessage(error);
      notifier.t(t('desktop.login.failed'), t('desktop.login.detail', { reason }));
    }
  };

  const openLogs = async (): Promise<void> => {
    // The folder of a service is closed to users, and sample sites write no log files.
    if (daemon.process.service !== undefined || samples.shown !== undefined) {
      window.show('logs');
      return;
    }
    const reason = await shell.openPath(paths.dataDirectory);
    if (reason === '') return;
    throw new SyncerError('request.file-unreadable', { file: paths.dataDirectory, reason });
  };

  const bundle: BundleSources = {
    version,
    process: () => shown().process,
    settingsText: () => settings.exportText(),
    control: () => shown().link.control,
  };
  serveContract(
    handlersOf(shown),
    desktopHandlers({
      daemon,
      samples,
      settings,
      updater,
      systemSupport: () => ({
        startsAtLogin: login?.isOn(),
        refusesNotifications: notifier.isRefused,
      }),
      setLogin,
      bundle,
      openLogs,
      openHelp: () => act({ do: 'help' }),
      configFile: paths.configFile,
      layout,
      keyFile: path.join(profile, 'upgrade.key'),
      window: () => window.window,
      t: () => t,
    }),
    (event) => isOwnFrame(window.window?.webContents, event.senderFrame),
  );

  /** True if only the daemon and its supervisor run, without window and tray. */
  let inBackground = false;
  let ending = false;
  /** Somebody has started the program again before it had ended. */
  let relaunch = false;

  const runs = (): boolean => isRunning(daemon.process);
  const isForeign = (): boolean =>
    daemon.process.service !== undefined || daemon.process.state === 'attached';
  let lastState = link.state;
  const known = () => ({
    process: shown().process,
    state: shown().link.state,
    managed: shown().link.managed,
    lastState,
    goesOn: runs() && (isForeign() || request().keepDaemonOnQuit),
    update: updater.state,
    hasPolicyProblem: policy.problems.length > 0,
  });
  const show = (): void => {
    if (inBackground || ending) return;
    tray.show(trayView(known(), t, Date.now()));
    notifier.update();
  };
  const showMenu = (): void =>
    setApplicationMenu(t, {
      devTools,
      update: updateEntries(updater.state, t),
      act,
      openLogs: () => void openLogs().catch(reportFailure),
    });

  const askFirst = (verb: string, stop: () => Promise<void>): void => {
    mayEndCalls(link.state, verb, t)
      .then((may) => (may ? stop() : undefined))
      .catch(reportFailure);
  };

  const runFromTray = (action: AnyAction, at: Target | undefined): void =>
    void runAction(action, shown().link.handlers, at, t).catch(reportFailure);

  const act = (action: TrayAction): void => {
    switch (action.do) {
      case 'open':
        window.show(action.page);
        return;
      case 'pause': {
        const { direction, untilMs, at } = action;
        runFromTray(pause({ name: '', direction, untilMs: untilMs() }), at);
        return;
      }
      case 'resume':
        runFromTray(resume(action.site), action.at);
        return;
      case 'start':
        shown().command('start').catch(reportFailure);
        return;
      case 'stop':
        askFirst(t('desktop.stop.stop'), () => shown().command('stop'));
        return;
      case 'restart':
        askFirst(t('desktop.tray.restart'), () => shown().command('restart'));
        return;
      case 'restart-site':
        runFromTray(restart(), action.at);
        return;
      case 'update':
        // The menu closes, so the result has to appear somewhere else.
        if (action.step !== 'install') window.show(desktopPage);
        if (action.step === 'install' && supervisor.ownsDaemon) {
          askFirst(t('desktop.update.menu.install'), () => updater.take('install'));
        } else void updater.take(action.step);
        return;
      case 'copy':
        void clipboard.writeText(summaryOf(bundle, wholeSentence(known(), t, Date.now())));
        return;
      case 'help':
        showManual(
          manualPageOf(window.page, localeFor(request().language, app.getLocale())),
          layout,
          t,
          dock,
        );
        return;
      case 'about': {
        const daemonVersion = link.state?.identity?.version;
        void showAbout({ version, daemonVersion, license: layout.license }, t);
        return;
      }
      case 'quit':
        void leave();
        return;
    }
  };

  const applySettings = (): void => {
    t = translatorFor(request().language, app.getLocale());
    nativeTheme.themeSource = request().theme;
    showMenu();
    show();
  };

  const announced = new Set<string>();
  const showUpdate = (): void => {
    showMenu();
    show();
    const { state } = updater.state;
    const sentence = updateSentence(updater.state, t, Date.now());
    if (!['available', 'ready', 'failed'].includes(state) || announced.has(sentence)) return;
    // The daily check finds the same version again.
    if (state === 'available') announced.add(sentence);
    if (!inBackground) notifier.t(sentence, '', desktopPage);
  };

  const leave = async (): Promise<void> => {
    // Say so before the icon disappears, because afterwards nothing shows that the daemon continues.
    if (known().goesOn) notifier.t(t('desktop.quit.goes-on'), t('desktop.quit.come-back'));
    if (isForeign() || !runs()) return quit();
    if (request().keepDaemonOnQuit) {
      inBackground = true;
      window.hide();
      closeManual();
      tray.destroy();
      return;
    }
    if (await mayQuit(link.state, t)) await quit();
  };

  /** Lets our daemon stop gracefully, then quits. */
  const quit = async (): Promise<void> => {
    if (ending) return;
    ending = true;
    await Promise.all([daemon.close(), samples.end()]);
    notifier.close();
    tray.destroy();
    window.release();
    if (relaunch) app.relaunch({ execPath: programFile, args: restartArguments(process.argv) });
    app.exit(0);
  };

  listenToSystem({
    supervisor,
    quit: () => void quit(),
    reopen() {
      relaunch = ending;
      if (ending) return;
      inBackground = false;
      show();
      window.show('');
    },
  });
  // On macOS an update closes the windows before it quits.
  autoUpdater.on('before-quit-for-update', () => window.release());
  nativeTheme.on('updated', () => tray.redraw());
  settings.onChange(applySettings);
  updater.onChange(showUpdate);
  samples.onChange(show);
  daemon.onChange(() => {
    // Samples must not hide the problems of a real daemon.
    if (runs()) void samples.end();
    // In the background, the supervisor has nothing left to do once the daemon has ended.
    if (inBackground && !runs() && updater.state.state !== 'installing') void quit();
    else show();
  });
  link.onState(() => {
    lastState = link.state ?? lastState;
    show();
  });
  setInterval(show, refreshMs);

  applySettings();
  showUpdate();
  setLogin(request().startAtLogin, 'start');
  for (const problem of policy.problems) {
    const { text, remedy } = describeError(problem, t);
    notifier.t(text, remedy, desktopPage);
  }
  // macOS passes no arguments at login, but reports that the program was started by it.
  const atLogin = platform === 'darwin' && app.getLoginItemSettings().wasOpenedAtLogin;
  const hasWizard = isFirstRun && daemon.process.service === undefined;
  if (!commandLine.hidden && !atLogin && !request().startHidden)
    window.show(hasWizard ? 'wizard?step=welcome' : '');
  // Start no daemon before the wizard has been answered.
  if (isFirstRun) supervisor.probeForDaemon();
  else if (request().startDaemon) supervisor.start();
}
