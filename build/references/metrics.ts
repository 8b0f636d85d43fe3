// The reference of the Prometheus metrics, from the registry that serves them.

import { addCallMetrics } from '../../daemon/monitor/observability/call-metrics.ts';
import { createMetrics } from '../../daemon/monitor/observability/metrics.ts';
import type { Locale } from '../../proto/text/translate.ts';
import { code, plain, table } from './markdown.ts';

const head = {
  en: ['metric', 'labels', 'meaning'],
  'zh-CN': ['指标', '标签', '含义'],
} as const;

/** `/metrics` is English only, so these translations are not part of the catalogue. */
const chinese: Readonly<Record<string, string>> = {
  syncer_build_info: '恒为 1；版本号在标签中。',
  syncer_condition: '每个当前存在的问题对应一条，恒为 1。',
  syncer_members: 'gossip 集群池中各状态的成员数。',
  syncer_registry_answering: '注册中心的内容完整可信时为 1，未知时为 0。',
  syncer_registry_round_seconds: '最近一次轮询注册中心的耗时。',
  syncer_registry_read_ratio: '近期注册中心应答读取所用时间的比例。',
  syncer_registry_read_limit_ratio: '读取最多可占用注册中心时间的比例（如已设置）。',
  syncer_registry_read_delay_seconds: '变更等待下次读取的最长时间。',
  syncer_native_services: '注册中心里的本地服务数。',
  syncer_native_instances: '注册中心里的本地实例数。',
  syncer_foreign_services: '同步器创建的服务数。',
  syncer_foreign_instances: '注册中心里的同步实例数。',
  syncer_exported_services: '可供其他站点导入的服务数。',
  syncer_exported_instances: '可供其他站点导入的实例数。',
  syncer_export_revision: '导出日志的最新修订号。',
  syncer_leader: '在负责写入注册中心的节点上为 1。',
  syncer_paused: '全部写入暂停时为 1。',
  syncer_queue_waiting: '排队中的注册中心写操作数。',
  syncer_queue_in_flight: '进行中的注册中心写操作数。',
  syncer_queue_writes_per_second: '写入注册中心的速率。',
  syncer_leases_kept: '正在续约的租约数。',
  syncer_leases_in_time_ratio: '上一轮按时续约的租约比例。',
  syncer_conflicts: '因冲突而未导入的记录数。',
  syncer_store_trouble: '状态无法写入磁盘时为 1。',
  syncer_peer_link: '到对端的链路当前所处的状态为 1。',
  syncer_peer_last_heard_timestamp_seconds: '最近一次收到对端消息的时间。',
  syncer_peer_proven_equal_timestamp_seconds:
    '双方最近一次确认对端导出内容一致的时间；隧道中空闲的对端最长可达 75 分钟之前。消费者看到的差异见 syncer_peer_differences。',
  syncer_peer_origin_healthy: '对端的注册中心正常时为 1；对端未连接时没有此指标。',
  syncer_peer_services: '对端导出的服务数。',
  syncer_peer_instances: '对端导出的实例数。',
  syncer_peer_copies: '注册中心里来自对端的同步实例数。',
  syncer_peer_pending: '待写入的同步实例数。',
  syncer_peer_differences:
    '此处缺失或与对端不同的实例数。不可达的实例计入 syncer_peer_unreachable。',
  syncer_peer_unreachable: '不可达的同步实例数。',
  syncer_peer_impaired:
    '消费者无法像在对端那样调用的同步实例数：不可用、已改变，或与其他服务合并。',
  syncer_peer_renamed: '消费者须用其他名称查找的同步实例数。',
  syncer_peer_unexported_services: '对端无法导出的服务数（以其报告为准）。',
  syncer_peer_held: '待确认的移除数。',
  syncer_peer_round_trip_seconds: '到对端的往返时间。',
  syncer_peer_clock_offset_seconds: '对端时钟与本机时钟的偏差。',
  syncer_peer_lag_seconds: '统计窗口内，从来源注册中心发生变更到此处消费者可读的延迟。',
  syncer_peer_objective_ratio: '目标要求按时到达的变更比例；未设置目标时没有此指标。',
  syncer_peer_objective_achieved_ratio: '目标周期内实际按时到达的比例。',
  syncer_peer_objective_budget_left_ratio: '剩余的错误预算比例；小于 0 表示未达成目标。',
  syncer_peer_lag_error_seconds:
    'syncer_peer_lag_seconds 的误差；没有此指标时，实际延迟大于所示的值。',
  syncer_dials_out: '其他站点无法连接本同步器时为 1；仅限封闭的集群池。',
  syncer_member_links: '与封闭集群池中其他成员的链路数；`out` 表示由本同步器发起。',
  syncer_peer_dials_out: '其他站点无法连接该站点时为 1；仅限封闭的集群池。',
  syncer_peer_relayed: '恒为 1；每个已连接且其导出经中继到达的站点对应一个序列。',
  syncer_calls_connections_total: '经集群池的连接数，按结果区分。',
  syncer_calls_open_connections: '经集群池的当前连接数。',
  syncer_calls_sent_bytes_total: '调用中发往该站点的字节数。',
  syncer_calls_received_bytes_total: '调用中来自该站点的字节数。',
  syncer_calls_connect_seconds_total: '所有成功连接的建立耗时之和。',
  syncer_calls_path_up: '调用可到达该站点时为 1；尚未尝试时缺失。',
  syncer_calls_round_trip_seconds: '到该站点网关的往返时间。',
  syncer_calls_ports: '该站点的同步实例占用的端口数。',
  syncer_calls_free_ports: '可分配给新同步实例的端口数。',
};

/** The library's default metrics, which differ between operating systems. */
const runtimeMetric = /^syncer_(?:process|nodejs)_/;

interface MetricDescription {
  readonly name: string;
  readonly help: string;
  readonly type: string;
  readonly labelNames: readonly string[];
}

export function listMetrics(): readonly MetricDescription[] {
  const registry = createMetrics({
    version: '',
    status: () => {
      throw new Error('the reference lists metrics without collecting them');
    },
    members: () => [],
    conditions: () => [],
  });
  addCallMetrics(registry, () => undefined);
  // The library's types omit the labels.
  const metrics = registry.getMetricsAsArray() as unknown as readonly MetricDescription[];
  return metrics.filter(({ name }) => !runtimeMetric.test(name));
}

export function metricReference(locale: Locale): string {
  const rows = listMetrics().map(({ name, help, labelNames }) => {
    const meaning = locale === 'en' ? help : chinese[name];
    if (meaning === undefined) throw new Error(`${name} has no Chinese description`);
    return [code(name), labelNames.map(code).join(', '), plain(meaning)];
  });
  return table(head[locale], rows);
}
