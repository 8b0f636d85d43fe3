// The property in which an exported instance describes its Service, so that another cluster can create an equal one:
// `web:80:0 dns:53:1 rpc:9090:2:grpc headless hostname=web-0`. Unknown and invalid words are ignored.

import { isIP } from 'node:net';

export const serviceProperty = 'kubernetes-service';

export interface DeclaredPort {
  /** Empty if it is the only port, and has no name. */
  readonly name: string;
  /** The number that callers use. */
  readonly port: number;
  /**
   * The position of the endpoint that it leads to, which remains right if a rule changes addresses. `undefined` if the
   * port cannot be called from outside.
   */
  readonly endpoint: number | undefined;
  readonly appProtocol: string | undefined;
}

export interface Declaration {
  /** The port that consumers use comes first. */
  readonly ports: readonly DeclaredPort[];
  readonly isHeadless?: boolean | undefined;
  /** `sessionAffinity: ClientIP`. */
  readonly isSticky?: boolean | undefined;
  readonly isBehindIngress?: boolean | undefined;
  /** The name of a pod under its headless Service. */
  readonly hostname?: string | undefined;
  /** The address of the endpoints, and that of the other family. The latter counts only while the former is unchanged. */
  readonly addresses?: readonly [string, string] | undefined;
}

const label = '[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?';
const qualifiedName = String.raw`(?:${label}(?:\.${label})*/)?[A-Za-z0-9](?:[\w.-]{0,61}[A-Za-z0-9])?`;
const portPattern = new RegExp(String.raw`^(${label})?:(\d{1,5}):(\d*)(?::(${qualifiedName}))?$`);
const hostnamePattern = new RegExp(`^hostname=(${label})$`);

export function writeDeclaration(declaration: Declaration): string {
  const { ports, isHeadless, isSticky, isBehindIngress, hostname, addresses } = declaration;
  return [
    ...ports.map(({ name, port, endpoint, appProtocol }) =>
      [name, port, endpoint ?? '', ...(appProtocol === undefined ? [] : [appProtocol])].join(':'),
    ),
    ...(isHeadless === true ? ['headless'] : []),
    ...(isSticky === true ? ['sticky'] : []),
    ...(isBehindIngress === true ? ['ingress'] : []),
    ...(hostname === undefined ? [] : [`hostname=${hostname}`]),
    ...(addresses === undefined ? [] : [`addresses=${addresses.join(',')}`]),
  ].join(' ');
}

export function readDeclaration(text: string): Declaration {
  const words = text.split(' ');
  const ports = words.flatMap((word): DeclaredPort[] => {
    const [, name = '', digits, position = '', appProtocol] = portPattern.exec(word) ?? [];
    const port = Number(digits);
    const endpoint = position === '' ? undefined : Number(position);
    return isPort(port) ? [{ name, port, endpoint, appProtocol }] : [];
  });
  const [first = '', second = ''] =
    words
      .find((word) => word.startsWith('addresses='))
      ?.split(/[=,]/)
      .slice(1) ?? [];
  return {
    ports,
    isHeadless: words.includes('headless'),
    isSticky: words.includes('sticky'),
    isBehindIngress: words.includes('ingress'),
    hostname: words.flatMap((word) => hostnamePattern.exec(word)?.[1] ?? [])[0],
    addresses: isIP(second) === 0 ? undefined : [first, second],
  };
}

export function isPort(number: number): boolean {
  return Number.isInteger(number) && number >= 1 && number <= 65_535;
}
