// What each method of the HTTP API does. The compiler requires an entry for every method.

import type { daemonContract } from '../../proto/ipc/contract.ts';
import type { Localized } from './markdown.ts';

/** `bundle` combines several requests, and is described on the page itself. */
export type RouteName = Exclude<keyof typeof daemonContract, 'bundle'>;

export const routeTexts: Readonly<Record<RouteName, Localized>> = {
  version: {
    en: 'Versions of the daemon and of its control API.',
    'zh-CN': '守护进程及其控制 API 的版本。',
  },
  state: { en: 'The complete state.', 'zh-CN': '完整状态。' },
  watchState: {
    en: 'The complete state, then each section that changes.',
    'zh-CN': '先返回完整状态，之后返回发生变化的部分。',
  },
  topology: {
    en: 'Sites, replicas and the links between them.',
    'zh-CN': '站点、节点及其间的链路。',
  },
  services: {
    en: 'Services with their local and copied instances.',
    'zh-CN': '服务及其本地实例和同步实例。',
  },
  serviceMatrix: {
    en: 'Services by site with their health, the worst first.',
    'zh-CN': '按站点列出服务及其健康状况，问题最严重的在前。',
  },
  instances: {
    en: 'Instances, filtered by text, service, site, state or status.',
    'zh-CN': '按文本、服务、站点、同步状态或实例状态筛选的实例。',
  },
  instance: { en: 'One instance in detail.', 'zh-CN': '单个实例的详情。' },
  explain: {
    en: 'How a service or an instance came here, or why it did not.',
    'zh-CN': '服务或实例如何同步到此处，或为何没有同步。',
  },
  why: {
    en: 'Why a service, an application or an address cannot be reached. Tries its addresses, within `reach.try`.',
    'zh-CN': '为什么访问不到某个服务、应用或地址。会在 `reach.try` 范围内尝试其地址。',
  },
  serviceUse: {
    en: 'Who calls a service here, and its name at each site.',
    'zh-CN': '某个服务在本站点的调用方，以及它在各站点的名称。',
  },
  tryAddresses: {
    en: 'Opens a TCP connection to the listed addresses of some services, within `reach.try`.',
    'zh-CN': '在 `reach.try` 范围内，向若干服务已登记的地址建立 TCP 连接。',
  },
  impact: {
    en: 'The services that would have no instance left here if a site failed, and their callers.',
    'zh-CN': '某个站点故障后在本站点将没有实例的服务，以及它们的调用方。',
  },
  moves: {
    en: 'The recorded moves from one registry to another, and the sites to choose from.',
    'zh-CN': '已记录的注册中心迁移，以及可选的站点。',
  },
  move: {
    en: 'How far a move is, and whether the old registry can be switched off.',
    'zh-CN': '迁移的进度，以及旧注册中心能否关闭。',
  },
  startMove: {
    en: 'Starts a move, and sets up the daemon of the new site if there is none.',
    'zh-CN': '开始迁移；如果新站点还没有守护进程，则一并创建。',
  },
  finishMove: {
    en: 'Finishes a move: withdraws the copies and retires the old site. `dryRun` returns the plan.',
    'zh-CN': '完成迁移：撤回同步实例并下线旧站点。`dryRun` 只返回计划。',
  },
  cancelMove: {
    en: 'Goes back to the old registry. `dryRun` returns the plan.',
    'zh-CN': '回退到旧注册中心。`dryRun` 只返回计划。',
  },
  siteHistory: {
    en: 'The states of a site for 30 days, and its delays and copies for 24 hours.',
    'zh-CN': '某个站点 30 天的状态，以及 24 小时的延迟和同步实例数。',
  },
  suggest: { en: 'Completions for the subject of `why`.', 'zh-CN': '`why` 查询对象的补全建议。' },
  rules: {
    en: 'The rules in force as YAML, with their comments.',
    'zh-CN': '当前生效的规则（YAML，含注释）。',
  },
  previewRules: {
    en: 'What other rules would change, by site and service.',
    'zh-CN': '其他规则会带来的变化，按站点和服务列出。',
  },
  applyRules: { en: 'Replaces the rules.', 'zh-CN': '替换规则。' },
  planCalls: {
    en: 'What requesting, cancelling, allowing or revoking calls through the pool would change.',
    'zh-CN': '请求、取消、允许或撤销经集群池的调用会带来的变化。',
  },
  changeCalls: {
    en: 'Carries out that plan, if its version still holds.',
    'zh-CN': '若该计划的版本未变，则执行它。',
  },
  plan: {
    en: 'What would be written, optionally with other rules (YAML).',
    'zh-CN': '将要写入的内容，可试用其他规则（YAML）。',
  },
  differences: {
    en: 'Where consumers here find other instances than at the origin.',
    'zh-CN': '此处消费者看到的实例与来源的差异。',
  },
  held: { en: 'Removals that wait for a decision.', 'zh-CN': '待确认的移除。' },
  reviewHeld: {
    en: 'Cause and consequence of held removals, by site and service, and where else they wait.',
    'zh-CN': '按站点和服务列出待确认移除的原因与后果，以及还有哪些站点在等待确认。',
  },
  heldCopies: {
    en: 'Held copies, page by page, with what their addresses answered.',
    'zh-CN': '分页列出待确认移除的同步实例及其地址的应答情况。',
  },
  approve: {
    en: 'Approves held removals; with `kept`, also those of kept copies.',
    'zh-CN': '确认移除；带 `kept` 时也包括已保留的同步实例。',
  },
  keep: { en: 'Keeps the copies of held removals.', 'zh-CN': '保留待确认移除的同步实例。' },
  pause: {
    en: 'Pauses the import, or both directions, for one site or all.',
    'zh-CN': '暂停某个或全部站点的导入或双向同步。',
  },
  resume: { en: 'Ends a pause.', 'zh-CN': '结束暂停。' },
  quarantine: {
    en: 'Takes the copies of a silent site out of service until it is back.',
    'zh-CN': '将失联站点的同步实例标记为停止服务，直到它恢复。',
  },
  stopWaiting: {
    en: 'Stops waiting for applications to register again.',
    'zh-CN': '不再等待应用重新注册。',
  },
  accept: {
    en: 'Confirms that this machine takes over its site, another registry, or the new key of `peer`.',
    'zh-CN': '确认由本机接管站点、更换注册中心，或确认 `peer` 的新密钥。',
  },
  withdraw: {
    en: 'Plans or carries out the removal of all copies from this registry.',
    'zh-CN': '预览或执行从本注册中心撤出全部同步实例。',
  },
  undoWithdraw: { en: 'Brings withdrawn copies back.', 'zh-CN': '恢复已撤出的同步实例。' },
  dismissServices: {
    en: 'Stops reporting services that are intentionally down.',
    'zh-CN': '不再报告有意停用的服务。',
  },
  query: {
    en: 'Asks all sites for the instances of a service.',
    'zh-CN': '向所有站点查询某个服务的实例。',
  },
  leave: { en: 'Leaves the pool and stops the daemon.', 'zh-CN': '离开集群池并停止守护进程。' },
  forceLeave: { en: 'Marks a failed member as left.', 'zh-CN': '将故障成员标记为已离开。' },
  keys: { en: 'Lists or changes the gossip keys.', 'zh-CN': '列出或更改 gossip 密钥。' },
  invite: { en: 'Creates an invitation code.', 'zh-CN': '生成邀请码。' },
  invitations: {
    en: 'Lists the open invitations of this site.',
    'zh-CN': '列出本站点仍有效的邀请。',
  },
  revokeInvitation: { en: 'Revokes an invitation.', 'zh-CN': '撤销邀请。' },
  joinPool: { en: 'Joins a pool with an invitation code.', 'zh-CN': '用邀请码加入集群池。' },
  retire: {
    en: 'Plans, carries out or undoes the removal of the copies of a site that is gone.',
    'zh-CN': '预览、执行或撤销对已停用站点的同步实例的移除。',
  },
  renameSite: {
    en: 'Gives this member of a closed pool another name.',
    'zh-CN': '为封闭集群池中的本站点改名。',
  },
  signReplacement: {
    en: 'Signs that `inviter` may admit a new machine in the place of `site`. The result is for `invite`.',
    'zh-CN': '签名授权 `inviter` 接纳一台新机器来替换 `site`。结果用于 `invite`。',
  },
  dismissReplica: {
    en: 'Takes one of three syncers out of its site, and stops it for good.',
    'zh-CN': '将三个同步器中的一个移出站点，并使其永久停止。',
  },
  expel: { en: 'Permanently removes a site from the pool.', 'zh-CN': '将站点永久移出集群池。' },
  cluster: {
    en: 'The replicas of this site, their leader and their etcd.',
    'zh-CN': '本站点的节点、主节点及其 etcd。',
  },
  transferLeader: { en: 'Makes another replica the leader.', 'zh-CN': '让另一个节点成为主节点。' },
  replicaSetup: {
    en: 'From one syncer to three: the machines that have arrived, and the checks.',
    'zh-CN': '从一个同步器到三个：已到达的机器和各项检查。',
  },
  inviteReplicas: {
    en: 'Makes invitations for more syncers of this site.',
    'zh-CN': '为本站点的更多同步器生成邀请。',
  },
  switchToCluster: {
    en: 'Switches from one syncer to three.',
    'zh-CN': '从一个同步器切换到三个。',
  },
  cancelReplicas: {
    en: 'Withdraws those invitations, and dismisses the waiting machines.',
    'zh-CN': '撤回这些邀请，并让等待中的机器离开。',
  },
  secure: { en: 'Secures an open pool.', 'zh-CN': '加固开放的集群池。' },
  activity: { en: 'The audit log, newest first.', 'zh-CN': '审计日志，最新在前。' },
  incidents: {
    en: 'Related events combined into incidents, newest first.',
    'zh-CN': '合并后的事件，最新在前。',
  },
  logs: {
    en: 'The last `tail` log lines, then each new line unless `follow` is false.',
    'zh-CN': '先返回最近 `tail` 行日志，之后返回新日志（`follow` 为 false 时除外）。',
  },
  diagnostics: {
    en: 'Runs the checks of `syncer doctor`.',
    'zh-CN': '运行 `syncer doctor` 的各项检查。',
  },
  config: {
    en: 'The configuration, with the source of each value.',
    'zh-CN': '配置及每个值的来源。',
  },
  validateConfig: { en: 'Checks changes without applying them.', 'zh-CN': '检查修改，但不应用。' },
  applyConfig: {
    en: 'Changes the configuration, if it still has `expectedVersion`.',
    'zh-CN': '配置仍为 `expectedVersion` 时修改配置。',
  },
  rollBackConfig: {
    en: 'Rolls back the last change of the configuration.',
    'zh-CN': '回滚上一次配置修改。',
  },
  dismissTrial: {
    en: 'Ends the warning about a change that was undone, or has left sites missing.',
    'zh-CN': '消除关于更改已还原或站点未恢复连接的警告。',
  },
  whoAmI: { en: "The caller's name and role.", 'zh-CN': '调用者的名称和角色。' },
  tokens: { en: 'All tokens, without their secrets.', 'zh-CN': '全部令牌，不含令牌值。' },
  createToken: {
    en: 'Creates a token. No other response contains its secret.',
    'zh-CN': '新建令牌；令牌值只出现在此响应中。',
  },
  withdrawToken: { en: 'Revokes a token.', 'zh-CN': '吊销令牌。' },
  managers: { en: 'The members that may manage this site.', 'zh-CN': '可以管理本站点的成员。' },
  allowManager: {
    en: 'Grants a member of the pool a role at this site.',
    'zh-CN': '授予集群池中某个成员在本站点的角色。',
  },
  revokeManager: { en: 'Revokes that grant.', 'zh-CN': '撤销该授权。' },
  watchManagedSites: {
    en: 'The reports of the sites that this member manages.',
    'zh-CN': '本成员所管理站点的报告。',
  },
  restart: {
    en: 'Restarts the daemon with the current configuration file.',
    'zh-CN': '以当前配置文件重启守护进程。',
  },
  probeRegistry: {
    en: 'Reports which registry answers at an address.',
    'zh-CN': '检测某个地址上是哪种注册中心。',
  },
  probeJoin: {
    en: 'Reports whether a pool member answers at an address.',
    'zh-CN': '检测某个地址上是否有集群池成员。',
  },
  upgradeState: {
    en: 'The keys that may upgrade this syncer, and how far an upgrade is.',
    'zh-CN': '可升级此同步器的公钥，以及升级的进度。',
  },
  offerUpgrade: {
    en: 'Verifies a signed version, and lists the parts of its files that are missing.',
    'zh-CN': '验证已签名的版本，并列出其文件中缺少的部分。',
  },
  offerInstaller: {
    en: 'Serves a server file while an invitation is open, and says how much of it is missing.',
    'zh-CN': '在邀请有效期间提供服务器安装文件，并告知其缺少的部分。',
  },
  sendProgram: {
    en: 'Stores pieces of the offered files, compressed with DEFLATE and in Base64.',
    'zh-CN': '保存所提供文件的片段（DEFLATE 压缩，Base64 编码）。',
  },
  startUpgrade: {
    en: 'Checks a signed version, or on a signed order the former one, and restarts with it on trial.',
    'zh-CN': '检查已签名的版本（或凭已签名的指令检查上一个版本），并重启以试用。',
  },
  confirmUpgrade: {
    en: 'Keeps the version on trial, if it is as healthy as its predecessor.',
    'zh-CN': '若试用的版本与上一版本同样正常，则保留它。',
  },
  revokeUpgradeKey: {
    en: 'Refuses all further upgrades from a pinned key.',
    'zh-CN': '此后拒绝某个已固定公钥签署的所有升级。',
  },
  changeDemo: {
    en: 'Makes something happen at a sample site. Only `syncer demo` takes it.',
    'zh-CN': '在示例站点上触发一个操作。仅 `syncer demo` 接受。',
  },
  testWebhooks: {
    en: 'Sends a test message to every webhook. `changes` are used for it, and not written.',
    'zh-CN': '向每个 webhook 发送测试消息。`changes` 仅用于本次测试，不会写入。',
  },
  probeInvitation: {
    en: 'Reports whom an invitation would join, without using it. `address` is its code.',
    'zh-CN': '查看邀请码将加入哪个站点，但不使用它。`address` 为邀请码。',
  },
  probeListen: {
    en: 'Reports whether the daemon could listen on an address.',
    'zh-CN': '检测守护进程能否监听某个地址。',
  },
};
