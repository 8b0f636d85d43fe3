import { describe, expect, it } from 'vitest';
import type { EndpointRewrite } from '../../model/rules.ts';
import type { Instance } from '../../model/service.ts';
import { rewriteEndpoints } from './rewrites.ts';

const rewritten = (endpoints: readonly string[], ...rewrites: readonly EndpointRewrite[]) =>
  rewriteEndpoints({ endpoints, properties: {} } as unknown as Instance, rewrites).endpoints;

describe('rewriteEndpoints', () => {
  it('rewrites the address by the first matching prefix, and nothing else', () => {
    const endpoints = [
      ...['rest://10.0.0.1:8080?sslEnabled=true', '10.0.0.1:9090', 'grpc://172.16.0.1:70'],
    ];
    const rewrites = [
      { from: '10.0.0.1:8080', to: 'edge:443' },
      { from: '10.0.', to: '192.168.' },
    ];
    expect(rewritten(endpoints, ...rewrites)).toEqual([
      ...['rest://edge:443?sslEnabled=true', '192.168.0.1:9090', 'grpc://172.16.0.1:70'],
    ]);
  });

  it('replaces a whole network by its gateway, with other ports', () => {
    const gateway = { from: '10.0.0.0/8', to: 'gw.example.com', ports: { 8080: '18080' } };
    const endpoints = [
      'rest://10.1.2.3:8080?a=1',
      'rest://10.1.2.3:9090/x',
      'rest://11.1.2.3:8080',
    ];
    expect(rewritten(endpoints, gateway)).toEqual([
      ...['rest://gw.example.com:18080?a=1', 'rest://gw.example.com:9090/x'],
      'rest://11.1.2.3:8080',
    ]);
    const fixed = { from: '2001:db8::/32', to: '[2001:db8:1::1]:443' };
    expect(rewritten(['rest://[2001:db8::5]:80'], fixed)).toEqual(['rest://[2001:db8:1::1]:443']);
    expect(rewritten(['rest://10.0.0.1'], gateway)).toEqual(['rest://gw.example.com']);
  });

  it('maps each machine to the same offset in another network', () => {
    const nat = { from: '10.1.0.0/16', to: '172.20.0.0/16' };
    expect(rewritten(['rest://10.1.200.7:80'], nat)).toEqual(['rest://172.20.200.7:80']);
  });

  it('inserts what a pattern matched into the new name', () => {
    const ingress = { from: '*.svc.cluster.local', to: '{1}.apps.example.com:443' };
    expect(rewritten(['http://pay.shop.svc.cluster.local:8080/v1'], ingress)).toEqual([
      'http://pay.shop.apps.example.com:443/v1',
    ]);
    const port = { from: '*:8080', to: '{1}:18080' };
    expect(rewritten(['http://a:8080', 'http://a:80'], port)).toEqual([
      'http://a:18080',
      'http://a:80',
    ]);
  });

  it('changes ports behind a prefix, too', () => {
    const rewrite = { from: '10.0.0.1', to: '192.0.2.1', ports: { 80: 8080 } };
    expect(rewritten(['http://10.0.0.1:80/x'], rewrite)).toEqual(['http://192.0.2.1:8080/x']);
  });
});

describe('addresses in metadata', () => {
  const gateway = { from: '10.0.0.0/8', to: 'gate', ports: { 8080: 18_080, 9090: 19_090 } };
  const after = (properties: object, rewrite: EndpointRewrite = gateway) =>
    rewriteEndpoints({ endpoints: ['rest://10.0.0.1:8080'], properties } as unknown as Instance, [
      rewrite,
    ]).properties;

  it.for([
    ['gRPC_port', '9090', '19090'],
    ['management.port', '8081', '8081'],
    ['management.port', '-1', '-1'],
    [
      'scb-endpoint',
      'rest://10.0.0.1:8080?a=b,highway://10.0.0.1:7070',
      'rest://gate:18080?a=b,highway://gate:7070',
    ],
    ['eureka-health-check', 'http://10.0.0.1:8080/health', 'http://gate:18080/health'],
    [
      'consul-addresses',
      '{"grpc":{"Address":"grpc://10.0.0.1:9090","Port":9090},"lan_ipv6":{"Address":"fd00::1","Port":8080}}',
      '{"grpc":{"Address":"grpc://gate:19090","Port":19090}}',
    ],
    ['consul-addresses', 'no JSON', 'no JSON'],
  ] as const)('follow the rule: %s %s', ([key, before, expected]) => {
    expect(after({ [key]: before })).toEqual({ [key]: expected });
  });

  it('do not get the port that a rule gives to the endpoint', () => {
    const ports = { gRPC_port: '9090', 'management.port': '8080' };
    expect(after(ports, { from: '10.0.0.0/8', to: 'gate:443' })).toEqual({
      ...ports,
      'management.port': '443',
    });
  });

  it('of a Dubbo application stay, with a note of the changed ports', () => {
    const own = {
      'dubbo.metadata.revision': 'a1',
      'dubbo.endpoints': '[{"port":20880},{"port":9090}]',
    };
    expect(after(own)).toEqual({ ...own, 'syncer-dubbo-ports': '9090' });
  });
});
