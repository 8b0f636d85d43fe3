// The options of the Kubernetes driver.

import { ownersWaitMs, requestTimeoutMs } from '../../default-options.ts';
import type { OptionValuesOf } from '../../plugin/definition.ts';
import type { KindDescription } from '../../settings.ts';
import { defaultAddress } from './find-context.ts';
import { addressModes } from './exporting/outside-address.ts';

export const kubernetes = {
  kind: 'kubernetes',
  title: { en: 'Kubernetes' },
  // The address for every pod. If no other address is given, the kubeconfig determines the real
  // one.
  address: { usual: defaultAddress, path: true },
  login: ['token', 'token-file'],
  options: {
    kubeconfig: {
      type: 'text',
      file: true,
      about: {
        en: 'Without this file: the service account of the pod, else what kubectl uses',
        'zh-CN': '未给出此文件时使用 Pod 的服务账号，否则使用 kubectl 所用的配置',
      },
    },
    context: {
      type: 'text',
      about: {
        en: 'The current one of the kubeconfig unless given',
        'zh-CN': '未给出时使用 kubeconfig 的 current-context',
      },
    },
    namespace: {
      type: 'text',
      about: {
        en: 'Where services from other sites are created; {app} stands for their application. Unless given: “imported”, or without isolate that of the syncer',
        'zh-CN':
          '其他站点的服务创建在此处；{app} 代表其应用。未给出时为 imported；关闭 isolate 时与同步器相同',
      },
    },
    isolate: {
      type: 'boolean',
      default: true,
      about: {
        en: 'Create Services only in a namespace of their own, where they cannot block deployments: “imported”, unless namespace is given. Pods call http://orders.imported',
        'zh-CN':
          '仅在专用命名空间中创建 Service，以免妨碍应用部署：未给出 namespace 时为 imported。Pod 调用 http://orders.imported',
      },
    },
    namespaces: {
      type: 'list',
      default: [],
      about: {
        en: 'Namespaces whose Services other sites may see. The default is all',
        'zh-CN': '其 Service 对其他站点可见的命名空间；未给出时为全部',
      },
    },
    labels: {
      type: 'list',
      default: [],
      about: {
        en: 'Labels (name=value) that a Service must have to be seen by other sites',
        'zh-CN': 'Service 对其他站点可见所必须具有的标签（name=value）',
      },
    },
    export: {
      type: 'text',
      words: ['all', 'annotated', 'service-export'],
      default: 'all',
      about: {
        en: 'Which Services other sites see: all, those with the annotation servicecenter-syncer/export: "true", or those with a ServiceExport of the Multi-Cluster Services API',
        'zh-CN':
          '其他站点可见哪些 Service：全部、带有注解 servicecenter-syncer/export: "true" 的，或具有 ServiceExport（多集群服务 API）的',
      },
    },
    address: {
      type: 'text',
      words: addressModes,
      default: 'auto',
      about: {
        en: 'Where other sites call a Service. auto: at its load balancer, or else at its node port. pod: only if they have a route to the pod network. auto-or-pod: as auto, but at the pods if the type is ClusterIP',
        'zh-CN':
          '其他站点从何处调用。auto：负载均衡器，否则为节点端口；pod：仅当其他站点有到 Pod 网络的路由；auto-or-pod：同 auto，但 ClusterIP 类型使用 Pod 地址',
      },
    },
    consulAnnotations: {
      type: 'boolean',
      default: false,
      about: {
        en: 'Also read consul.hashicorp.com/service-sync, -name, -port, -tags, -weight and -meta-KEY on Services',
        'zh-CN':
          '同时读取 Service 上 consul-k8s 的注解（consul.hashicorp.com/service-sync、-name、-port、-tags、-weight、-meta-KEY）',
      },
    },
    nodeAddress: {
      type: 'text',
      words: ['external', 'internal'],
      default: 'external',
      about: {
        en: 'What other sites call at a node port. If a node has no external address, they call the internal one',
        'zh-CN': '其他站点调用节点的哪个地址；没有外部地址的节点使用内部地址',
      },
    },
    reserve: {
      type: 'boolean',
      default: true,
      about: {
        en: 'If this cluster has the same service, other sites are called only while none of its instances is ready',
        'zh-CN': '与本集群的实例并存时，仅当本集群没有就绪实例时才调用其他站点的实例',
      },
    },
    headless: {
      type: 'boolean',
      default: false,
      about: {
        en: 'Services from other sites have no cluster IP: DNS returns each instance, and callers must know the ports',
        'zh-CN': '来自其他站点的 Service 不分配集群 IP：DNS 给出每个实例，端口由调用方自行处理',
      },
    },
    endpoints: {
      type: 'boolean',
      default: true,
      about: {
        en: 'Spring Cloud Kubernetes needs these objects besides EndpointSlices',
        'zh-CN': '除 EndpointSlice 外，Spring Cloud Kubernetes 还需要这些对象',
      },
    },
    addLabels: {
      type: 'list',
      default: [],
      about: {
        en: 'Labels (name=value) for every object that the syncer creates, such as an admission policy demands',
        'zh-CN': '为同步器创建的每个对象添加的标签（name=value），例如准入策略所要求的标签',
      },
    },
    addAnnotations: {
      type: 'list',
      default: [],
      about: {
        en: 'Annotations (name=value) for every object that the syncer creates',
        'zh-CN': '为同步器创建的每个对象添加的注解（name=value）',
      },
    },
    everyMs: {
      type: 'number',
      default: 2_000,
      minimum: 20,
      about: {
        en: 'Time between two checks that the API server answers, milliseconds; changes are seen at once',
        'zh-CN': '两次检查 API Server 是否应答的间隔（毫秒）；变更会立即看到',
      },
    },
    requestTimeoutMs,
    ownersWaitMs,
  },
} as const satisfies KindDescription;

export type KubernetesOptions = OptionValuesOf<(typeof kubernetes)['options']>;
