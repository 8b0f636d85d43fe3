import { describe, expect, it } from 'vitest';
import type { EndpointRewrite } from '../../model/rules.ts';
import type { Instance } from '../../model/service.ts';
import { rewriteEndpoints } from './rewrites.ts';

const rewritten = (endpoints: readonly string[], ...rewrites: readonly EndpointRewrite[]) =>
  rewriteEndpoints({ endpoints } as unknown as Instance, rewrites).endpoints;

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
