// Writes a copy with the codec of each kind of registry, and returns the driver's view and what consumers read there.

import type { ConsumerView, Target } from '../../../daemon/model/consumer-view.ts';
import type { Instance, Service, StringMap } from '../../../daemon/model/service.ts';
import { contentTextOf } from '../../../daemon/registry/codec/service-content.ts';
import * as consul from '../../../daemon/registry/drivers/consul/codec.ts';
import { consumerView as consulView } from '../../../daemon/registry/drivers/consul/consumer-view.ts';
import * as consulId from '../../../daemon/registry/drivers/consul/service-id.ts';
import { validateService } from '../../../daemon/registry/drivers/consul/sink.ts';
import * as eureka from '../../../daemon/registry/drivers/eureka/codec.ts';
import { consumerView as eurekaView } from '../../../daemon/registry/drivers/eureka/consumer-view.ts';
import * as eurekaId from '../../../daemon/registry/drivers/eureka/service-id.ts';
import { validateName } from '../../../daemon/registry/drivers/eureka/sink.ts';
import { encodeRegistration } from '../../../daemon/registry/drivers/eureka/wire.ts';
import { encodeSlice } from '../../../daemon/registry/drivers/kubernetes/codec.ts';
import { consumerViewOf as kubernetesView } from '../../../daemon/registry/drivers/kubernetes/consumer-view.ts';
import { asServiceName } from '../../../daemon/registry/drivers/kubernetes/service-id.ts';
import {
  chooseShape,
  sliceTargetOf,
} from '../../../daemon/registry/drivers/kubernetes/shape/service-shape.ts';
import { manager, owner, serviceShape } from '../../../daemon/registry/drivers/kubernetes/wire.ts';
import * as nacos from '../../../daemon/registry/drivers/nacos/codec.ts';
import { consumerViewAt as nacosView } from '../../../daemon/registry/drivers/nacos/consumer-view.ts';
import * as nacosId from '../../../daemon/registry/drivers/nacos/service-id.ts';
import { fitInstance, fitService } from '../../../daemon/registry/drivers/servicecenter/codec.ts';
import { consumerView as serviceCenterView } from '../../../daemon/registry/drivers/servicecenter/consumer-view.ts';
import { consumerViewOf as zookeeperView } from '../../../daemon/registry/drivers/zookeeper/consumer-view.ts';
import { buildUrl, urlText } from '../../../daemon/registry/drivers/zookeeper/layouts/dubbo-url.ts';
import { writeChassis } from '../../../daemon/registry/drivers/zookeeper/layouts/java-chassis.ts';
import { writeSpring } from '../../../daemon/registry/drivers/zookeeper/layouts/spring-cloud.ts';
import { targetIn } from '../native-application.ts';
import type { Provider } from './applications.ts';
import * as read from './readers.ts';

/** What a consumer asks for. Dubbo asks for `provider` at the registries that it supports. */
export interface Question {
  readonly name: string;
  readonly provider: Provider | undefined;
  readonly protocol: string;
}

export interface Arrived {
  readonly view: ConsumerView;
  /** Whether the consumer finds the copy by its question. */
  readonly isFound: boolean;
  /** What it calls once it has found the copy. */
  readonly targets: readonly Target[];
  /** `undefined` if consumers there read no metadata of instances. */
  readonly metadata: StringMap | undefined;
}

/** `refused`: the driver's write fails with a reason, which is a named difference. */
type Destination = (copy: Instance, service: Service, question: Question) => Arrived | 'refused';

const contentOf = (service: Service) => ({ from: 'south', service });

const atServiceCenter: Destination = (copy, service, { name }) => {
  const { endpoints, properties } = fitInstance(copy);
  return {
    view: serviceCenterView(copy, service),
    isFound: fitService(service).name === name,
    // No framework has a transport named `http`.
    targets: endpoints
      .filter((each) => !each.startsWith('http://'))
      .slice(0, 1)
      .map(targetIn),
    metadata: properties,
  };
};

const atEureka: Destination = (copy, service, { name }) => {
  if (validateName(service) !== undefined) return 'refused';
  const identity = eurekaId.identityFor(service, service.serviceId);
  const body = encodeRegistration(
    eureka.encodeInstance(copy, identity, contentTextOf(contentOf(service)), 1),
  );
  const { instance } = JSON.parse(body) as { instance: read.EurekaJson };
  return {
    view: eurekaView(copy, service),
    isFound: read.eurekaTargets([instance], name).length > 0,
    targets: read.eurekaTargets([instance], instance.vipAddress ?? ''),
    metadata: instance.metadata,
  };
};

const atConsul: Destination = (copy, service, { name }) => {
  const entry = consul.encodeInstance(
    copy,
    consulId.identityFor(service),
    contentTextOf(contentOf(service)),
  );
  const { address: Address, port: Port, meta, status } = entry;
  if (validateService(service) !== undefined || !meta.fits) return 'refused';
  return {
    view: consulView(copy, service),
    isFound: entry.name.toLowerCase() === name.toLowerCase(),
    targets: status === 'UP' ? [read.consulTarget({ Address, Port, Meta: meta.pairs })] : [],
    metadata: meta.pairs,
  };
};

const atNacos: Destination = (copy, service, { name, provider }) => {
  const projects = ['default'];
  const identity = nacosId.identityFor(service, projects);
  const written = nacos.encodeInstance(nacos.normaliseInstance(copy), identity, contentOf(service));
  // The server refuses the others.
  const isTaken = read.isNacosName(written.name) && read.fitsNacos(written.metadata);
  return {
    view: nacosView(copy, service, { projects }),
    isFound:
      provider === undefined
        ? written.name === name
        : written.name === read.nacosNameOf(provider) &&
          read.isProvider(written.metadata, provider),
    targets: isTaken ? read.nacosTargets([written]) : [],
    metadata: written.metadata,
  };
};

const atZooKeeper: Destination = (copy, service, { name, provider, protocol }) => {
  const view = zookeeperView(copy, service);
  const url = buildUrl(copy, 0);
  if (url !== undefined) {
    const { target, parameters } = read.dubboProviderIn(urlText(url));
    const isFound = provider !== undefined && read.isProvider(parameters, provider);
    return { view, isFound, targets: [target], metadata: parameters };
  }
  const isFound = service.name === name;
  // Only java-chassis speaks Highway.
  if (protocol === 'highway') {
    const { payload } = JSON.parse(writeChassis(copy, service, 'id')) as { payload: Instance };
    return {
      view,
      isFound,
      targets: payload.endpoints.slice(0, 1).map(targetIn),
      metadata: payload.properties,
    };
  }
  const data = writeSpring(copy, service.name, 'id');
  const nodes = data === undefined ? [] : [JSON.parse(data) as read.SpringJson];
  return {
    view,
    isFound,
    targets: read.springTargets(nodes),
    metadata: nodes[0]?.payload.metadata,
  };
};

/** The cluster has only IPv4. */
const atKubernetes: Destination = (copy, key, { name }) => {
  const families = ['IPv4'];
  const place = { namespace: 'default', name: asServiceName(key.name) };
  const { spec, labels } = chooseShape([copy], { headless: false, families });
  const json = {
    metadata: { ...place, labels: { ...labels, [manager]: owner } },
    spec: { ...spec, ipFamilies: families },
  };
  const service = serviceShape.parse(json);
  const { host: address, ports } = sliceTargetOf(service, copy, families);
  const slice = encodeSlice(
    { place, key },
    copy,
    undefined,
    { address, ports, reserve: false },
    'north',
  );
  const options = { headless: false, reserve: true };
  return {
    view: kubernetesView(copy, key, { place, service, families, options }),
    isFound: place.name === name.toLowerCase(),
    targets: read.kubernetesTargets(json, [slice]),
    metadata: undefined,
  };
};

export const destinations = {
  servicecenter: atServiceCenter,
  eureka: atEureka,
  consul: atConsul,
  nacos: atNacos,
  zookeeper: atZooKeeper,
  kubernetes: atKubernetes,
} as const;
