import { describe, expect, it } from 'vitest';
import { imported } from '../cli/import/crossing.fixture.ts';

const values = '{ syncCatalog: { enabled: true, consulPrefix: lab- } }';
const text = JSON.stringify('syncCatalog:\n  enabled: true\n  consulPrefix: lab-\n');
const other = text.replace('lab-', 'old-');
const prefix = '{ syncCatalog: { consulPrefix: lab- } }';
const set = '[{ name: syncCatalog.consulPrefix, value: lab- }]';
const object = (kind: string, rest: string): string =>
  `---\nkind: ${kind}\nmetadata: { name: mesh, namespace: infra }\n${rest}\n`;
const argo = (helm: string): string =>
  object(
    'Application',
    `spec: { destination: { namespace: infra }, source: { helm: { ${helm} } } }`,
  );
const flux = (spec: string): string => object('HelmRelease', `spec: { ${spec} }`);

describe('the values and the names of a release', () => {
  it.each(
    Object.entries({
      'a text of Argo CD': argo(`values: ${text}`),
      'an object of Argo CD': argo(`values: ${other}, valuesObject: ${values}`),
      'parameters of Argo CD': argo(`values: ${other}, parameters: ${set}`),
      'an Application with a history': `${argo(`values: ${text}`)}status: { history: [{ source: { helm: { valuesObject: ${prefix} } } }] }`,
      'an ApplicationSet with several sources': object(
        'ApplicationSet',
        `spec: { template: { metadata: { name: "{{cluster}}" }, spec: { destination: { namespace: infra }, sources: [{ ref: x }, { helm: { releaseName: mesh, values: ${text} } }] } } }`,
      ),
      'a parent chart in Argo CD': argo(`valuesObject: { namespace: x, consul: ${values} }`),
      'Flux with a ConfigMap':
        object('ConfigMap', `data: { values.yaml: ${other} }`) +
        flux(`valuesFrom: [{ kind: ConfigMap, name: mesh }], values: ${prefix}`),
      'Flux with a Secret':
        flux('valuesFrom: [{ kind: Secret, name: mesh, valuesKey: v }]') +
        object('Secret', `data: { v: ${btoa(values)} }`),
      k3s: object(
        'HelmChart',
        `spec: { valuesContent: ${other}, set: { syncCatalog.consulPrefix: lab- } }`,
      ),
      'k3s with a HelmChartConfig':
        object('HelmChart', `spec: { valuesContent: ${other} }`) +
        object('HelmChartConfig', `spec: { valuesContent: "${prefix}" }`),
      helmfile: `releases: [{ name: mesh, namespace: infra, chart: hashicorp/consul, values: [{ syncCatalog: { enabled: true } }, ${prefix}] }]`,
      Kustomize: `namespace: infra\nhelmCharts: [{ name: consul, releaseName: mesh, valuesInline: ${values} }]`,
      Fleet: `defaultNamespace: infra\nhelm: { releaseName: mesh, values: ${values} }`,
    }),
  )('are read from %s', (_, file) => {
    const { copiesOf, registry, notes } = imported(file);
    expect(copiesOf('kubernetes', 'shop/orders')).toEqual(['consul: shop/lab-orders-shop']);
    expect(registry('consul').addresses).toEqual(['http://mesh-consul-server.infra.svc:8500']);
    expect(notes.join()).not.toMatch(/values-missing|other-setup/);
  });

  it('follow the target namespace of Flux, and the globals of a parent chart', () => {
    const { registry } = imported(
      flux(
        `targetNamespace: net, values: { global: { tls: { enabled: true } }, consul: ${values} }`,
      ),
    );
    expect(registry('consul').addresses).toEqual(['https://net-mesh-consul-server.net.svc:8501']);
  });

  it('include lists from parameters', () => {
    const key = 'syncCatalog.k8sAllowNamespaces';
    const { registry } = imported(
      argo(
        `values: ${text}, parameters: [{ name: ${key}, value: "{a,b}" }, { name: "${key}[1]", value: c }]`,
      ),
    );
    expect(registry('kubernetes').options).toMatchObject({ namespaces: ['a', 'c'] });
  });

  it.each([
    ['values-missing: valueFiles: prod.yaml', argo(`values: ${text}, valueFiles: [prod.yaml]`)],
    ['values-missing: valueFiles', argo(`values: ${text}, valueFiles: ["https://u:p@git.lan/v"]`)],
    [
      'values-missing: valuesFrom: x',
      flux(`values: ${values}, valuesFrom: [{ kind: Secret, name: x }]`),
    ],
    [
      'values-missing: targetCustomizations',
      `helm: { values: ${values} }\ntargetCustomizations: [{ helm: { values: ${prefix} } }]`,
    ],
    [
      'values-missing: parameters: syncCatalog.consulPrefix',
      argo(`values: ${text}, parameters: ${set.replace('lab-', '"{{cluster}}-"')}`),
    ],
    ['not-used: values', argo(`values: ${other}, valuesObject: ${values}`)],
    ['other-setup: consul-k8s (mesh)', argo(`values: ${other}`) + flux(`values: ${values}`)],
    ['release-namespace: kubernetes', object('ConfigMap', `data: { v: "consul: ${values}" }`)],
  ])('come with the note %s', (note, file) => {
    expect(imported(file).notes).toContain(note);
  });

  it.each([
    ['(valueFiles: prod.yaml)', argo('releaseName: consul, valueFiles: [prod.yaml]')],
    ['Line 1 of input (values)', argo('values: "syncCatalog: [}"')],
    ['more than once', argo(`values: ${text}`) + argo(`values: ${other}`)],
    [
      '(Terraform)',
      'resource "helm_release" "consul" {\n  values = [<<E\nsyncCatalog:\n  enabled: true\nE\n]\n}',
    ],
    ['(ServiceCenter 2.x)', 'sync:\n  enableOnStart: false\n'],
  ])('are refused with “%s”', (words, file) => {
    expect(() => imported(file)).toThrow(words);
  });
});
